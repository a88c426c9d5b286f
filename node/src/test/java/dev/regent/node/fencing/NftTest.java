package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.runtime.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses a script that answers like nft. It prints its process ID for {@code pid}, and never answers
 * {@code hang}.
 */
@Timeout(60)
class NftTest {
  private static final String ANSWERS =
      """
      #!/bin/sh
      while read -r line; do
        case $line in
          describe*) echo "payload expression, datatype inet_service" ;;
          pid) echo $$ ;;
          hang) read -r mark ;;
        esac
      done
      """;

  @TempDir private Path folder;

  private void install(String program) throws IOException {
    Path next = folder.resolve("next");
    Files.writeString(next, program);
    Files.setPosixFilePermissions(next, PosixFilePermissions.fromString("rwx------"));
    Files.move(next, folder.resolve("nft"), StandardCopyOption.REPLACE_EXISTING);
  }

  /** On an overloaded machine, a killed process can own the table for several more seconds. */
  @Test
  void noNftProcessStartsBeforeItsPredecessorHasExited() throws Exception {
    install(ANSWERS);
    List<RunningProgram> dying = new ArrayList<>();
    Nft nft = new Nft(folder.resolve("nft").toString(), "first", dying::add);
    assertThat(nft.apply(() -> "hang").timedOut()).isTrue();

    assertThat(nft.apply(() -> "pid").timedOut()).isTrue();
    assertThat(nft.processId()).isZero();

    dying.forEach(RunningProgram::close);
    assertThat(nft.apply(() -> "pid").done()).isTrue();
  }

  /** The fence would take any other failure for a change of its rules. */
  @Test
  void aCallTimesOutIfANewProcessDoesNotAnswerItsFirstCommand() throws Exception {
    install(ANSWERS);
    Nft nft = new Nft(folder.resolve("nft").toString(), "hang");

    assertThat(nft.apply(() -> "pid").timedOut()).isTrue();
  }

  /** During a package update, the old nft process is kept until a new one can be started. */
  @Test
  void aWorkingNftProcessIsKeptUntilItsReplacementWorks() throws Exception {
    install(ANSWERS);
    Nft nft = new Nft(folder.resolve("nft").toString(), "first");
    String before = nft.apply(() -> "pid").output();
    install("#!/bin/sh\nexit 127\n");
    for (int call = 0; call < 1100; call++) {
      assertThat(nft.apply(() -> "pid")).isEqualTo(new Nft.Outcome(true, before));
    }
    install(ANSWERS);
    String now = before;
    while (now.equals(before)) {
      Nft.Outcome outcome = nft.apply(() -> "pid");
      assertThat(outcome.done()).isTrue();
      now = outcome.output();
    }
  }
}
