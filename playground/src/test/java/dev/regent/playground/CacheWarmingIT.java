package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.CacheStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.testing.Area;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Follows the hot set from the primary to the standby's status. */
@OnPlayground(patient = true)
@Area("postgres")
final class CacheWarmingIT {
  private static final long TABLE_BYTES = 60_000_000;

  @Test
  void theStandbyLearnsTheHotSetUntilWarmingIsTurnedOff(ProcessCluster cluster) throws Exception {
    try (SqlSession client = SqlSession.of(cluster.primary(), cluster.processes().passwordFile())) {
      client.run("create table hot as select repeat('x', 1000) from generate_series(1, 60000)");
    }
    String primary = cluster.primary().name();
    String standby = cluster.standby().name();
    cluster.await("the primary publishes", now -> cache(now, primary).isPresent());
    cluster.await(
        "the standby is warm",
        now ->
            cache(now, standby)
                .filter(it -> it.state().equals(CacheStatus.WARM) && it.cachedBytes() > TABLE_BYTES)
                .isPresent());
    Operator operator = new Operator(cluster.processes(), standby);
    assertThat(operator.exec("status").out()).contains("cache of " + standby + ": warm");
    URI metrics = URI.create("http://%s/metrics".formatted(cluster.standby().managementAddress()));
    try (InputStream in = metrics.toURL().openStream()) {
      assertThat(new String(in.readAllBytes(), StandardCharsets.UTF_8))
          .contains(
              "\nregent_cache_hot_bytes ",
              "\nregent_cache_target_bytes ",
              "\nregent_cache_cached_bytes ");
    }

    assertThat(operator.exec("config", "set", "cache.read-rate", "0").err())
        .containsOnlyOnce("at least")
        .contains("must be at least 1MB");
    cluster.configure("regent.cache.read-rate = 60MB");
    assertThat(operator.exec("reload").out())
        .contains("cache.read-rate = 60MB is in force")
        .doesNotContain("restart");
    assertThat(operator.exec("config", "set", "cache.warming", "false").status()).isZero();
    cluster.await(
        "warming is off",
        now ->
            now.members().size() == 3
                && now.members().values().stream().allMatch(row -> row.cache().isEmpty()));
  }

  private static Optional<CacheStatus> cache(Status status, String member) {
    return Optional.ofNullable(status.members().get(member)).flatMap(MemberRow::cache);
  }
}
