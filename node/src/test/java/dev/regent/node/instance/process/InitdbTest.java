package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.postgres.programs.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replaces initdb with a program that records its arguments. */
class InitdbTest {
  private static final String OWN = "--locale-provider=builtin --builtin-locale=C.UTF-8";

  @TempDir Path folder;

  @Test
  void version17UsesTheBuiltinLocaleAndTheSystemsCharacterType() throws Exception {
    initdb("exit 0").run(folder.resolve("data"), 17, List.of());
    assertThat(calls())
        .singleElement()
        .asString()
        .contains("--locale=C ", OWN, "--lc-ctype=C.UTF-8");
  }

  @Test
  void version17KeepsTheBuiltinLocaleIfTheSystemLacksAUnicodeLocale() throws Exception {
    initdb("case \"$*\" in *lc-ctype*) echo 'invalid locale name \"C.UTF-8\"'; exit 1;; esac")
        .run(folder.resolve("data"), 17, List.of());
    assertThat(calls()).hasSize(2);
    assertThat(calls().getLast()).contains("--locale=C ", OWN).doesNotContain("lc-ctype");
  }

  @Test
  void version16FallsBackToTheCLocaleIfTheSystemLacksAUnicodeLocale() throws Exception {
    initdb("case \"$*\" in *C.UTF-8*) echo 'invalid locale name \"C.UTF-8\"'; exit 1;; esac")
        .run(folder.resolve("data"), 16, List.of());
    assertThat(calls()).hasSize(2);
    assertThat(calls().getFirst()).contains("--locale=C ", "--lc-ctype=C.UTF-8");
    assertThat(calls().getLast()).contains("--locale=C ").doesNotContain("C.UTF-8");
  }

  @Test
  void anotherFailureIsNoReasonToTryAgain() throws IOException {
    Initdb failing = initdb("echo 'no space left'; exit 1");
    assertThatThrownBy(() -> failing.run(folder.resolve("data"), 15, List.of()))
        .hasMessageContaining("no space left");
    assertThat(calls()).hasSize(1);
  }

  @Test
  void theOperatorsLocaleReplacesTheBuiltinOneButAUtf8EncodingDoesNot() throws Exception {
    Initdb initdb = initdb("exit 0");
    initdb.run(folder.resolve("data"), 17, List.of("--locale=en_US.utf8"));
    initdb.run(folder.resolve("data"), 17, List.of("-E", "UTF-8", "--data-checksums"));

    assertThat(calls().getFirst()).endsWith("--locale=en_US.utf8").doesNotContain("C.UTF-8");
    assertThat(calls().getLast()).contains(OWN).endsWith("-E UTF-8 --data-checksums");
    assertThatThrownBy(() -> initdb.run(folder.resolve("data"), 17, List.of("--username=shop")))
        .hasMessageContaining("POSTGRES_INITDB_ARGS contains --username=shop");
  }

  @Test
  void aCollationAloneKeepsTheUnicodeCharacterType() throws Exception {
    Initdb initdb = initdb("exit 0");
    initdb.run(folder.resolve("data"), 17, List.of("--lc-collate=C"));
    initdb.run(folder.resolve("data"), 17, List.of("--locale-provider=icu", "--icu-locale=de"));

    assertThat(calls())
        .allSatisfy(
            call -> assertThat(call).contains("--lc-ctype=C.UTF-8").doesNotContain("builtin"));
  }

  private Initdb initdb(String body) throws IOException {
    Path program = folder.resolve("initdb");
    Files.writeString(
        program, "#!/bin/sh\necho \"$*\" >> '%s/calls'\n%s\n".formatted(folder, body));
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    return new Initdb(new Commands(folder), folder.resolve("superuser"));
  }

  private List<String> calls() throws IOException {
    return Files.readAllLines(folder.resolve("calls"));
  }
}
