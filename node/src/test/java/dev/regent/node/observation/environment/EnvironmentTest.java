package dev.regent.node.observation.environment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.observation.environment.Stall.Kind;
import dev.regent.protocol.status.NearMisses;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnvironmentTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private Instant now = Instant.parse("2026-05-01T02:00:00Z");
  private final List<Runnable> later = new ArrayList<>();
  private final Environment environment = new Environment(() -> now, later::add);

  private void measured(Kind kind, long millis) {
    environment.measured(kind, Duration.ofMillis(millis).toNanos());
  }

  @Test
  void aHealthyNodeSetsNoTimerAndWritesNothing(@TempDir Path folder) {
    environment.load(folder);
    measured(Kind.ROUND_TRIP, 80);
    measured(Kind.FSYNC, 20);
    environment.awaitSaved(TIMEOUT);

    assertThat(later).isEmpty();
    assertThat(folder).isEmptyDirectory();
    assertThat(environment.nearMisses()).isEqualTo(new NearMisses(0, 0, 0, 0, 0, 0));
  }

  @Test
  void stallsAreSavedLaterAndSurviveARestartAndDamagedLines(@TempDir Path folder)
      throws IOException {
    environment.load(folder);
    measured(Kind.PAUSE, 2100);
    measured(Kind.FAILOVER_AFTER_PAUSE, 2400);
    assertThat(folder).isEmptyDirectory();
    assertThat(later).hasSize(1);

    later.getFirst().run();
    environment.awaitSaved(TIMEOUT);
    Files.writeString(
        folder.resolve(Environment.FILE),
        "NEWER_KIND 1777600800000 1 1\n\0\0\0\nPAUSE 17",
        StandardOpenOption.APPEND);
    Environment restarted = new Environment(() -> now, later::add);
    restarted.load(folder);
    restarted.awaitSaved(TIMEOUT);

    assertThat(restarted.stalls()).hasSize(2).isEqualTo(environment.stalls());
  }

  @Test
  void aDirectoryThatCannotBeWrittenLosesNothingInMemory(@TempDir Path folder) {
    environment.load(folder.resolve("missing"));
    measured(Kind.PAUSE, 2100);
    environment.awaitSaved(TIMEOUT);

    assertThat(environment.stalls()).hasSize(1);
  }

  @Test
  void anHourKeepsItsCountAndItsLongestStallBesideAnOutage() {
    long at = now.toEpochMilli();
    measured(Kind.LAPSE, 2000);
    now = now.plusSeconds(60);
    measured(Kind.LAPSE, 1000);
    measured(Kind.LAPSE, 50_000);

    assertThat(environment.stalls())
        .containsExactly(
            new Stall(Kind.LAPSE, at, 2000, 2), new Stall(Kind.LAPSE, at + 60_000, 50_000, 1));
  }

  @Test
  void theDoctorSeesAWeekAndTheStatusADay() {
    measured(Kind.PAUSE, 9000);
    for (int i = 0; i < 10 * 24 * 2; i++) {
      now = now.plus(Duration.ofMinutes(30));
      measured(Kind.NEAR_MISS, 800);
    }

    assertThat(environment.stalls()).hasSize(7 * 24 + 1);
    assertThat(environment.nearMisses()).isEqualTo(new NearMisses(2 * 24 + 1, 0, 0, 0, 0, 0));
  }

  @Test
  void everyMeasurementReachesTheMetrics() throws IOException {
    for (Kind kind : Kind.values()) {
      measured(kind, 500);
    }
    PrometheusRegistry registry = new PrometheusRegistry();
    environment.register(registry);
    ByteArrayOutputStream page = new ByteArrayOutputStream();
    ExpositionFormats.init().findWriter("").write(page, registry.scrape());

    assertThat(page.toString(StandardCharsets.UTF_8).lines())
        .contains(
            "regent_node_pause_seconds_sum 0.5",
            "regent_clock_jump_seconds_total 0.5",
            "regent_heartbeat_latency_seconds_sum 0.5",
            "regent_fsync_seconds_sum 0.5",
            "regent_lease_near_misses_total 1.0",
            "regent_lease_lapses_total 3.0");
    assertThat(environment.nearMisses()).isEqualTo(new NearMisses(1, 3, 500, 500, 500, 500));
  }

  @Test
  void aJumpOfTheClockThatIsCorrectedLosesNoStallAndLeavesNone() {
    Instant begin = now;
    measured(Kind.PAUSE, 2100);
    now = begin.plus(Duration.ofDays(30));
    measured(Kind.CLOCK_JUMP, Duration.ofDays(30).toMillis());
    now = now.plusSeconds(10);
    measured(Kind.LAPSE, 1500);
    now = begin.plusSeconds(60);

    assertThat(environment.stalls())
        .containsExactly(
            new Stall(Kind.PAUSE, begin.toEpochMilli(), 2100, 1),
            new Stall(Kind.LAPSE, begin.plusSeconds(10).toEpochMilli(), 1500, 1));
    now = begin.plus(Duration.ofDays(30)).plusSeconds(60);
    assertThat(environment.stalls()).isEmpty();
  }

  @Test
  void aClockThatIsBehindAtTheStartLosesNoStall() {
    Instant begin = now;
    measured(Kind.CLOCK_JUMP, 5000);
    now = Instant.EPOCH;
    measured(Kind.PAUSE, 2100);
    now = begin;

    assertThat(environment.stalls())
        .containsExactly(new Stall(Kind.CLOCK_JUMP, begin.toEpochMilli(), 5000, 1));
  }
}
