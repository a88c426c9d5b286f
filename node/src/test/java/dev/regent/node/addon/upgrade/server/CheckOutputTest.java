package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckOutputTest {
  @TempDir Path folder;

  @Test
  void saysWhichCheckFailedAndWhatItsFileLists() throws IOException {
    Path list = folder.resolve("loadable_libraries.txt");
    Files.writeString(list, "could not load library \"$libdir/postgis-3\"\nIn database: app\n");

    Finding found =
        CheckOutput.finding(
            """
            pg_upgrade exited with status 1: Performing Consistency Checks on Old Live Server
            ------------------------------------------------
            Checking cluster versions                                     ok
            Checking for presence of required libraries                   fatal

            Your installation references loadable libraries that are missing from the
            new installation.  A list of problem libraries is in the file:
                %s
            Failure, exiting
            """
                .formatted(list));

    assertThat(found.tone()).isEqualTo(Tone.BAD);
    assertThat(found.problem())
        .isEqualTo(
            "pg_upgrade --check: Checking for presence of required libraries: Your installation"
                + " references loadable libraries that are missing from the new installation.  A list of"
                + " problem libraries is in the file: could not load library \"$libdir/postgis-3\"; In"
                + " database: app");
  }

  @Test
  void whatHasNoSuchLineIsSaidAsItIs() {
    assertThat(CheckOutput.finding("pg_upgrade exited with status 1: no room").problem())
        .isEqualTo("pg_upgrade --check: pg_upgrade exited with status 1: no room");
  }
}
