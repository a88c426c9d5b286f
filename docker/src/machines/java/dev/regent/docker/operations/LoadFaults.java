package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Machine;
import java.time.Duration;
import java.util.List;

/** Sudden loads on the primary. None of them explains a promotion. */
final class LoadFaults {
  private static final String BUSY = "select count(*) from (select generate_series(1, 300000)) g";

  /** All sessions log in first, and then begin together. A lost session makes pgbench fail. */
  private static final String SESSIONS =
      """
      ulimit -n 4096; export PGPASSWORD=$(cat /etc/regent/secrets/app)
      echo '%s' | pgbench -n -f - -j 2 %s -h %s -U app app""";

  /** PostgreSQL itself delays logins under an overload, by a time that varies between runs. */
  private static final int CONTROL_FACTOR = 3;

  private LoadFaults() {}

  /** The queries also write temporary files. The load leaves 20 connections free. */
  static void saturateProcessors(MachineOperator operator) {
    operator.explainOnlyProblems(problem -> false);
    String spilling = "select count(*) from generate_series(1, 300000)";
    operator.type(
        operator.standby(),
        SESSIONS.formatted(spilling, "-c 80 -T 30", operator.primary().address()));
  }

  /** The same load on a plain PostgreSQL server sets the limit for the outage. */
  static void overload(MachineOperator operator) {
    if (operator.primary().sql("show max_connections").equals("100")) {
      operator.explainPromotion();
      operator.type(ARBITER, "regent config set max_connections 1100; regent restart --pending");
      operator.awaitRedundancy();
    }
    Writers.Write before = operator.awaitWrite();
    Machine primary = before.member();
    try (PlainServer control =
        new PlainServer(primary.type("cat /etc/regent/secrets/app").strip())) {
      Duration outage =
          control.longestOutageDuring(() -> flood(operator, PlainServer.MACHINE), operator.writers);
      operator.note("the control's longest outage was %d ms".formatted(outage.toMillis()));
      operator.explainOutage(outage.multipliedBy(CONTROL_FACTOR));
    }
    flood(operator, primary);
    assertThat(operator.awaitWrite().server())
        .as("the primary after the load")
        .isEqualTo(before.server());
  }

  /** A thousand sessions end together, another thousand are busy, and 3,000 never log in. */
  private static void flood(MachineOperator operator, Machine server) {
    Machine primary = operator.primary();
    Machine client = Servers.partnerOf(primary);
    for (String script : List.of("\\sleep 3 s", BUSY)) {
      operator.type(client, SESSIONS.formatted(script, "-c 1000 -t 1", server.address()));
      // The lease can lapse while the backends exit. That outage counts, but pgbench never retries.
      operator.awaitWrite();
    }
    // The doctor makes the node start programs while the 3,000 processes exit.
    operator.type(
        client,
        """
        ulimit -n 4096
        (for i in $(seq 3000); do exec {fd}<>/dev/tcp/%s/5432; done; sleep 5)
        curl --silent --output /dev/null http://%s:7626/regent/doctor"""
            .formatted(server.address(), primary.address()));
  }
}
