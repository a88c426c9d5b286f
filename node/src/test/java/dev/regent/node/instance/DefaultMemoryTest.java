package dev.regent.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.MemberJvm;
import dev.regent.node.instance.process.FileCommand;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.values.PostgresException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Large output of clients and programs must fit into a member's default heap. */
@Timeout(120)
class DefaultMemoryTest {
  /** Prints more bytes than a member's heap holds. */
  private static final String MUCH = "head -c 200000000 /dev/zero | tr '\\0' x; echo";

  /** A script that logs a one-line error like PostgreSQL, and exits. */
  private static final String SERVER =
      """
      #!/bin/sh
      printf '[7] client backend ERROR:  invalid input syntax for type integer: "'
      %s
      echo '[8] startup PANIC:  could not locate a valid checkpoint record'
      exit 1
      """
          .formatted(MUCH);

  @TempDir private Path folder;

  /** The program that runs with a member's heap limit. */
  static final class Member {
    private Member() {}

    public static void main(String[] arguments) throws Exception {
      Path folder = Path.of(arguments[0]);
      Commands commands = new Commands(folder);
      Postmaster server = new Postmaster(folder, commands);
      CountDownLatch failed = new CountDownLatch(1);
      server.onComplaint(output -> failed.countDown());
      server.start(() -> true, folder, List.of());
      if (failed.await(1, TimeUnit.MINUTES)) {
        System.out.println(server.lastLog());
      }
      try {
        new FileCommand(commands, folder, MUCH + "; echo no such archive; exit 1")
            .run(Duration.ofMinutes(1), folder, "000000010000000000000001");
      } catch (PostgresException e) {
        String output = String.valueOf(e.getMessage());
        System.out.println(output.substring(output.length() - 15));
      }
    }
  }

  @Test
  void aStatementOrOutputLargerThanTheHeapDoesNotCrashTheNode() throws Exception {
    Path server = Files.writeString(folder.resolve("postgres"), SERVER);
    Files.setPosixFilePermissions(server, PosixFilePermissions.fromString("rwxr-xr-x"));
    MemberJvm ended = MemberJvm.run(Member.class, List.of(), folder.toString());
    assertThat(ended.output())
        .contains(
            "ERROR:  invalid input syntax for type integer: \"xxx",
            "xxx … (199995971 bytes more)",
            "PANIC:  could not locate a valid checkpoint record",
            "no such archive")
        .hasSizeLessThan(100_000);
    assertThat(ended.status()).isZero();
  }
}
