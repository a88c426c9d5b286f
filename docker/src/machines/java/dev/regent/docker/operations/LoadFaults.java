package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Machine;
import java.time.Duration;

/** Sudden loads on the primary. None of them explains a promotion. */
final class LoadFaults {
  private static final String BUSY = "select count(*) from (select generate_series(1, 300000)) g";

  /** All sessions log in first, and then begin together. A lost session makes pgbench fail. */
  private static final String SESSIONS =
      """
      ulimit -n 4096; export PGPASSWORD=$(cat /etc/regent/secrets/app)
      echo '%s' | pgbench -n -f - -j 2 -c %d -t %d -h %s -U app app""";

  /** PostgreSQL itself delays or rejects logins under such a load. */
  private static final Duration SLOW_LOGIN = Duration.ofMinutes(2);

  private LoadFaults() {}

  /** The load leaves 20 connections free. */
  static void saturateProcessors(MachineOperator operator) {
    operator.explainOnlyProblems(problem -> false);
    operator.type(
        operator.standby(), SESSIONS.formatted(BUSY, 80, 10, operator.primary().address()));
  }

  /** A thousand sessions end together, another thousand are busy, and 3,000 never log in. */
  static void overload(MachineOperator operator) {
    if (operator.primary().sql("show max_connections").equals("100")) {
      operator.explainPromotion();
      operator.type(ARBITER, "regent config set max_connections 1100; regent restart --pending");
      operator.awaitRedundancy();
    }
    Writers.Write before = operator.awaitWrite();
    Machine client = Servers.partnerOf(before.member());
    operator.explainOutage(SLOW_LOGIN);
    operator.type(client, SESSIONS.formatted("\\sleep 3 s", 1000, 1, before.member().address()));
    operator.type(client, SESSIONS.formatted(BUSY, 1000, 1, before.member().address()));
    // The doctor makes the node start programs while the 3,000 processes exit.
    operator.type(
        client,
        """
        ulimit -n 4096
        (for i in $(seq 3000); do exec {fd}<>/dev/tcp/%1$s/5432; done; sleep 5)
        curl --silent --output /dev/null http://%1$s:7626/regent/doctor"""
            .formatted(before.member().address()));
    assertThat(operator.awaitWrite().server())
        .as("the primary after the load")
        .isEqualTo(before.server());
  }
}
