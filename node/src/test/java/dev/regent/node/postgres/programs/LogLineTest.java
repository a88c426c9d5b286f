package dev.regent.node.postgres.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.ProcessFailure;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The samples are log lines of PostgreSQL 15 to 19. */
class LogLineTest {
  private static Optional<ProcessFailure> failureIn(String line) {
    return LogLine.parse(line).flatMap(LogLine::failure);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[7] startup PANIC:  could not locate a valid checkpoint record",
        "[7] walreceiver FATAL:  could not receive data from WAL stream: ERROR:  requested WAL"
            + " segment 000000010000000000000003 has already been removed",
        "[7] walreceiver FATAL:  could not start WAL streaming: ERROR:  requested starting point"
            + " 0/9000000 on timeline 2 is not in this server's history",
        "[7] startup PANIC:  WAL contains references to invalid pages",
        "2026-12-17 08:43:01.465 GMT [7] PANIC:  WAL contains references to invalid pages",
        "@ PANIC:  WAL contains references to invalid pages",
      })
  void anErrorCausedByTheDataIsBlamedOnTheData(String line) {
    assertThat(failureIn(line)).hasValueSatisfying(output -> assertThat(output.ofData()).isTrue());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[7] postmaster FATAL:  could not access file \"pg_stat_statments\": No such file or"
            + " directory",
        "2026-12-17 08:43:01.465 GMT [7] FATAL:  unrecognized configuration parameter"
            + " \"work_memm\"",
        "[7] postmaster FATAL:  could not map anonymous shared memory: Cannot allocate memory",
        "[7] postmaster FATAL:  could not create any TCP/IP sockets",
        "[7] walreceiver FATAL:  could not connect to the primary server: connection refused",
        "[7] startup PANIC:  could not write to file \"pg_wal/xlogtemp.7\": No space left on device",
        "[7] startup FATAL:  directory \"/invalid page in block\" does not exist",
      })
  void anErrorWithAnotherCauseIsNotBlamedOnTheData(String line) {
    assertThat(failureIn(line)).hasValueSatisfying(output -> assertThat(output.ofData()).isFalse());
  }

  /** Any client that logs in, or only tries to, can cause these lines to be logged. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "[7] startup LOG:  invalid record length at 0/3000078",
        "[7] client backend FATAL:  database \"WAL ends before\" does not exist",
        "[7] client backend LOG:  PANIC:  could not locate a valid checkpoint record",
        "\tPANIC:  could not locate a valid checkpoint record",
        "\t[7] startup PANIC:  could not locate a valid checkpoint record",
        "[7] client backend STATEMENT:  select 'PANIC:  could not find redo location'",
        "[7] not initialized FATAL:  unsupported frontend protocol",
        "[7] app@app FATAL:  no such database",
      })
  void otherLinesAreNotFailures(String line) {
    assertThat(failureIn(line)).isEmpty();
  }

  @Test
  void aClientBackendsLineIsNotTakenForAReplicationOrCertificateMessage() {
    String ended = "replication terminated by primary server";
    String old = "SSL configuration was not reloaded";
    assertThat(LogLine.parse("[7] walreceiver LOG:  " + ended))
        .hasValueSatisfying(line -> assertThat(line.isOfReplication()).isTrue());
    assertThat(
            LogLine.parse(
                "2026-12-17 08:43:01.465 UTC [7] walsender ERROR:  requested WAL segment 7"))
        .hasValueSatisfying(line -> assertThat(line.isOfReplication()).isTrue());
    assertThat(LogLine.parse("[7] postmaster LOG:  " + old))
        .hasValueSatisfying(line -> assertThat(line.saysThatCertificateIsOld()).isTrue());
    assertThat(LogLine.parse("[7] client backend LOG:  " + ended))
        .hasValueSatisfying(line -> assertThat(line.isOfReplication()).isFalse());
    assertThat(LogLine.parse("[7] client backend LOG:  " + old))
        .hasValueSatisfying(line -> assertThat(line.saysThatCertificateIsOld()).isFalse());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-12-17 08:43:01 UTC [7]: user=%s,db=,app=,client= ",
        "2026-12-17 08:43:01.465 UTC [7] ",
        "",
      })
  void theOperatorsPrefixDoesNotChangeTheMeaningOfALine(String prefix) {
    String client = prefix.replace("%s", "barman");
    String server = prefix.replace("%s", "");
    String refused = "FATAL:  could not connect to the primary server: connection refused";

    assertThat(LogLine.parse(client + "LOG:  received replication command: IDENTIFY_SYSTEM"))
        .hasValueSatisfying(line -> assertThat(line.isOfReplication()).isTrue());
    assertThat(LogLine.parse(client + "LOG:  00000: received replication command: IDENTIFY_SYSTEM"))
        .hasValueSatisfying(line -> assertThat(line.isOfReplication()).isTrue());
    assertThat(LogLine.parse(server + refused))
        .hasValueSatisfying(line -> assertThat(line.isOfRecovery()).isTrue());
    assertThat(failureIn(server + refused)).isPresent();
    assertThat(failureIn(client + "FATAL:  password authentication failed for user \"barman\""))
        .isEmpty();
    assertThat(failureIn(client + "FATAL:  database \"shop\" does not exist")).isEmpty();
  }
}
