package dev.regent.node.addon.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.MemberJvm;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.Stanza;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InfoReaderTest {

  private static final String REST =
      """
      ],"db":[{"id":1,"repo-key":1,"system-id":7,"version":"17"}],"repo":[{"status":{"code":0}}]}]""";

  private static String backup(int number, String references) {
    return """
      {"archive":{"start":"000000020000000000000003"},"database":{"id":1,"repo-key":1},
       "label":"b%d","lsn":{"start":"0/3000028","stop":"0/3000100"},"prior":null,"reference":[%s],
       "timestamp":{"start":1700000000,"stop":1700000060},"type":"incr"}"""
        .formatted(number, references);
  }

  /** Each backup refers to this many earlier ones. */
  private static String info(int backups, int references) {
    String labels =
        String.join(",", Collections.nCopies(references, "\"20260101-000000F_20260101-010000I\""));
    return IntStream.range(0, backups)
        .mapToObj(n -> backup(n, labels))
        .collect(Collectors.joining(",", "[{\"backup\":[", REST));
  }

  static final class Member {
    private Member() {}

    public static void main(String[] arguments) throws Exception {
      Stanza.Parser parser = new Stanza.Parser();
      InfoReader reader = new InfoReader(parser::add);
      try (InputStream in = Files.newInputStream(Path.of(arguments[0]))) {
        reader.read(in);
      }
      List<Backup> backups = parser.finish(reader.stanza()).backups();
      System.out.printf("%d of version %d", backups.size(), backups.getLast().system().major());
    }
  }

  @Test
  void fiveThousandBackupsNeedASmallPartOfTheHeap(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("info"), info(5000, 80));

    MemberJvm ended =
        MemberJvm.run(
            Member.class,
            List.of("-Xmx16m", "-XX:MaxNewSize=4m", "-XX:-CrashOnOutOfMemoryError"),
            file.toString());

    assertThat(ended.output()).endsWith("5000 of version 17");
  }

  @Test
  void tooManyBackupsAreReported() throws Exception {
    assertThat(failure(info(InfoReader.MAX_BACKUPS + 1, 0))).contains("more than 20000 backups");
  }

  @Test
  void unusableOutputHasAReason() throws Exception {
    assertThat(failure("")).contains("no result");
    assertThat(failure("[{\"backup\":[{")).contains("end-of-input");
    assertThat(failure("[{\"repo\":[{\"status\":{\"code\":99,\"message\":\"key \1\377\"}}]}]"))
        .startsWith("key ")
        .doesNotContain("\1");
  }

  private static String failure(String output) throws Exception {
    InputStream in = new ByteArrayInputStream(output.getBytes(StandardCharsets.ISO_8859_1));
    InfoReader reader = new InfoReader(backup -> {});
    reader.read(in);
    assertThat(in.available()).as("pgBackRest can exit").isZero();
    return reader.failure().orElseThrow();
  }
}
