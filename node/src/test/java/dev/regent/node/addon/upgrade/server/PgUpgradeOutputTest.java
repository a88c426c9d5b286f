package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PgUpgradeOutputTest {
  @TempDir Path folder;

  @Test
  void saysWhichCheckFailedAndWhatItsFileLists() throws IOException {
    Path list = folder.resolve("loadable_libraries.txt");
    Files.writeString(list, "could not load library \"$libdir/postgis-3\"\nIn database: app\n");

    String reason =
        PgUpgradeOutput.reason(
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

    assertThat(reason)
        .isEqualTo(
            "pg_upgrade: Checking for presence of required libraries: Your installation"
                + " references loadable libraries that are missing from the new installation.  A list of"
                + " problem libraries is in the file: could not load library \"$libdir/postgis-3\"; In"
                + " database: app");
    assertThat(UpgradeFindings.ofPgUpgrade(reason).code())
        .isEqualTo(ProblemCode.UPGRADE_PACKAGES_MISSING);
  }

  @Test
  void otherOutputIsReportedUnchanged() {
    assertThat(PgUpgradeOutput.reason("pg_upgrade exited with status 1: no room"))
        .isEqualTo("pg_upgrade: pg_upgrade exited with status 1: no room");
  }

  @Test
  void aFailedRestoreNamesTheObjectAndTheErrorButNotTheStatement() throws IOException {
    Path log = folder.resolve("pg_upgrade_dump_5.log");
    Files.writeString(
        log,
        """
        pg_restore: creating TABLE "public.t"
        pg_restore: from TOC entry 7; 1255 16390 FUNCTION f() app
        pg_restore: error: could not execute query: ERROR:  no such thing
        Command was: password
        """);

    assertThat(PgUpgradeOutput.reason("Consult the last few lines of \"%s\" for".formatted(log)))
        .contains("FUNCTION f()", "no such thing")
        .doesNotContain("password", "public.t");
  }
}
