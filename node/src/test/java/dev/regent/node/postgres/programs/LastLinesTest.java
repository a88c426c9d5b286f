package dev.regent.node.postgres.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LastLinesTest {
  private static String reasonOf(String... output) {
    LastLines lines = new LastLines();
    Stream.of(output).forEach(lines::add);
    return lines.reason();
  }

  @Test
  void aKilledProcessIsTheReasonUntilTheServerHasRecovered() {
    String killed =
        "[7] postmaster LOG:  server process (PID 88) was terminated by signal 9: Killed";
    String later = "[9] startup FATAL:  could not open file";

    assertThat(reasonOf(killed, "[8] FATAL:  the database system is in recovery mode"))
        .isEqualTo(
            "server process (PID 88) was terminated by signal 9: Killed (probably by the OOM killer: see the kernel's log)");
    assertThat(reasonOf(killed, "[7] LOG:  database system is ready to accept connections", later))
        .isEqualTo(later);
    assertThat(reasonOf(killed.replace("postmaster", "client backend"), later)).isEqualTo(later);
  }

  @Test
  void theReasonConsistsOfTheErrorsAndTheirHints() {
    assertThat(
            reasonOf(
                "[7] LOG:  starting PostgreSQL 17.11",
                "[9] WARNING:  specified neither \"primary_conninfo\" nor \"restore_command\"",
                "[9] HINT:  The database server will poll",
                "[8] FATAL:  the database system is starting up",
                "[9] FATAL:  logical replication slot \"old\" exists, but \"wal_level\" < \"logical\"",
                "[9] HINT:  Change \"wal_level\" to be \"logical\" or higher.",
                "[7] LOG:  database system is shut down"))
        .isEqualTo(
            "[9] FATAL:  logical replication slot \"old\" exists, but \"wal_level\" < \"logical\"; "
                + "[9] HINT:  Change \"wal_level\" to be \"logical\" or higher.");
  }

  @Test
  void aMistakeInAConfigurationFileIsNoErrorToPostgres() {
    String mistake =
        "[7] LOG:  unrecognized configuration parameter \"work_men\" in file \"a\" line 3";
    String end = "[7] FATAL:  configuration file \"a\" contains errors";
    assertThat(reasonOf(mistake, end)).isEqualTo(mistake + "; " + end);
  }

  @Test
  void aPortInUseIsNoErrorToPostgres() {
    String port = "[7] LOG:  could not bind IPv4 address \"127.0.0.1\": Address already in use";
    String hint = "[7] HINT:  Is another postmaster already running on port 5432?";
    String end = "[7] FATAL:  could not create any TCP/IP sockets";
    assertThat(reasonOf(port, hint, end)).isEqualTo(String.join("; ", port, hint, end));
  }

  @Test
  void allLinesAreTheReasonIfNoneIsAnError() {
    assertThat(reasonOf("postgres: cannot open shared object file")).contains("shared object");
  }
}
