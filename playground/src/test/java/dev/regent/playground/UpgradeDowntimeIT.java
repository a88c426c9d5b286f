package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the downtime that the upgrade check estimates with the downtime that a client sees. It
 * needs an otherwise idle machine. With {@code -Dregent.scale=10}, it creates a million large
 * objects and 10,000 tables.
 */
@OnPlayground(older = true)
@Area("speed")
final class UpgradeDowntimeIT {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeDowntimeIT.class);
  private static final int SCALE = Integer.getInteger("regent.scale", 1);
  private static final Pattern ESTIMATE = Pattern.compile("would wait for about (\\d+) s");

  @Test
  void theDowntimeEstimateHoldsWithManyLargeObjects(ProcessCluster cluster) throws Exception {
    compare(cluster, "select count(lo_from_bytea(0, 'x')) from generate_series(1, 10000)");
  }

  @Test
  void theDowntimeEstimateHoldsWithManyTables(ProcessCluster cluster) throws Exception {
    compare(
        cluster,
        """
        do $$ begin for n in 1..100 loop
          execute format('create table %I (id serial primary key, body text)', gen_random_uuid());
        end loop; end $$""");
  }

  private static void compare(ProcessCluster cluster, String batch) throws Exception {
    try (SqlSession client = SqlSession.of(cluster.primary(), cluster.processes().passwordFile())) {
      for (int count = 0; count < 10 * SCALE; count++) {
        client.run(batch);
      }
    }
    Operator operator = new Operator(cluster.processes(), "arbiter", Duration.ofHours(1));
    try (RunningWriter writer = cluster.write()) {
      Outcome outcome = operator.exec("upgrade", "--to", "18", "--within", "1800");
      Matcher estimate = ESTIMATE.matcher(outcome.out());
      assertThat(outcome.status() == 0 && estimate.find()).as("%s", outcome).isTrue();
      double estimated = Double.parseDouble(estimate.group(1));
      double measured = writer.finish().assertNothingLost().outage().toMillis() / 1000.0;
      LOG.info("estimated {} s, measured {} s", estimated, measured);
      assertThat(estimated).isBetween(measured / 1.5, measured * 1.5);
    }
    assertThat(operator.exec("upgrade", "--back", "--accept-data-loss").status()).isZero();
    cluster.awaitRedundant();
  }
}
