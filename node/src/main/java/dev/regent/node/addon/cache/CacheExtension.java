package dev.regent.node.addon.cache;

import dev.regent.node.api.MemberContext;
import dev.regent.node.api.MemberExtension;
import dev.regent.node.api.ServerContext;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.PeriodicJob.Plan;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.CacheStatus;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Work} of a data member's current role, and reports its figures. */
final class CacheExtension implements MemberExtension {
  private static final Logger LOG = LoggerFactory.getLogger(CacheExtension.class);
  private static final Duration TICK = Duration.ofSeconds(2);

  /** A round reads the hot set at {@code cache.read-rate}, which may be low. */
  private static final Duration ROUND_DEADLINE = Duration.ofDays(7);

  /** Whether replay lags by more than 16 MB, or a query waits for the disk. */
  private static final String IS_DISK_BUSY =
      "select pg_last_wal_receive_lsn() - pg_last_wal_replay_lsn() > 16777216"
          + " or exists(select from pg_stat_get_activity(null) where wait_event = 'DataFileRead')";

  private enum Role {
    NONE,
    PRIMARY,
    STANDBY
  }

  private record Current(Role role, Work work) {}

  private final MemberContext member;
  private final ServerContext server;
  private final Path data;
  private WrittenSettings written;
  private volatile CacheSettings settings;
  private volatile Optional<Current> current = Optional.empty();
  private Optional<PageCache> pageCache = Optional.empty();
  private Deadline nextRun = Deadline.after(Duration.ZERO);
  private int failures;

  CacheExtension(MemberContext member, ServerContext server) {
    this.member = member;
    this.server = server;
    this.data = member.settings().postgres().dataDirectory();
    this.written = member.settingsInForce();
    this.settings = CacheSettings.of(written);
  }

  @Override
  public List<Plan> backgroundJobs() {
    Job job = new Job("warming the cache", this::tick);
    return List.of(new Plan("cache-warming", job, TICK, ROUND_DEADLINE));
  }

  private void tick() throws InterruptedException {
    applySettings();
    Role role = role(member.status());
    if (role == Role.NONE) {
      current = Optional.empty();
      return;
    }
    if (current.filter(it -> it.role() == role).isEmpty()) {
      current = Optional.of(new Current(role, work(role)));
      // A new primary needs its CPU for the clients that reconnect.
      nextRun = Deadline.after(role == Role.PRIMARY ? Work.INTERVAL : Duration.ZERO);
      failures = 0;
    }
    if (nextRun.hasPassed()) {
      Duration pause = run(current.orElseThrow().work());
      nextRun = Deadline.after(pause);
    }
  }

  private Duration run(Work work) throws InterruptedException {
    try {
      Duration pause = work.run(this::pageCache);
      failures = 0;
      return pause;
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      // A single failure is normal when PostgreSQL stops or the primary changes.
      if (++failures == 3) {
        LOG.warn(
            "cache warming fails, so queries may be slow after a failover: {}. To turn it off, set"
                + " cache.warming = false",
            Failures.describe(e));
      }
      return Work.INTERVAL.multipliedBy(Math.min(failures, 20));
    }
  }

  /** Links the C functions at their first use, which a small database never reaches. */
  private BitSet pageCache(Path file, int blocks) throws IOException {
    if (pageCache.isEmpty()) {
      pageCache = Optional.of(new Mincore());
    }
    return pageCache.get().cached(file, blocks);
  }

  @SuppressWarnings("ReferenceEquality") // Each reload creates a new object.
  private void applySettings() {
    WrittenSettings now = member.settingsInForce();
    if (now != written) {
      written = now;
      settings = CacheSettings.of(now);
    }
  }

  private Role role(MemberStatus status) {
    if (!settings.isWarming() || !status.ready()) {
      return Role.NONE;
    }
    return switch (status.role()) {
      case "primary" -> Role.PRIMARY;
      case "standby" -> Role.STANDBY;
      default -> Role.NONE;
    };
  }

  private Work work(Role role) {
    return role == Role.PRIMARY
        ? new PrimaryWork(data, server)
        : new StandbyWork(
            data,
            new PrimarySource(member, server.sessions()),
            () -> new ReadPace(this::readRate, this::isDiskBusy, ReadPace.Time.SYSTEM));
  }

  private long readRate() {
    applySettings();
    return role(member.status()) == Role.STANDBY ? settings.readRate() : 0;
  }

  private boolean isDiskBusy() {
    try {
      return server.maintenanceSession().poll(IS_DISK_BUSY, Session.Reader::text).equals("t");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    } catch (SQLException | IOException e) {
      return true;
    }
  }

  /**
   * A standby counts as learning before its first round, so that a rolling restart waits for it.
   */
  private Optional<CacheStatus> status(MemberStatus status) {
    Role role = role(status);
    return current
        .filter(it -> it.role() == role)
        .map(it -> it.work().status())
        .orElse(Optional.of(StandbyWork.LEARNING).filter(it -> role == Role.STANDBY));
  }

  @Override
  public MemberStatus describe(MemberStatus status) {
    return MemberStatusBuilder.from(status).cache(status(status)).build();
  }

  @Override
  public void registerMetrics(PrometheusRegistry registry) {
    gauge(
        registry,
        "regent_cache_hot_bytes",
        "The size of the hot set: the blocks that the primary has in memory.",
        CacheStatus::hotBytes);
    gauge(
        registry,
        "regent_cache_target_bytes",
        "How much of the hot set fits into this member's memory.",
        CacheStatus::targetBytes);
    gauge(
        registry,
        "regent_cache_cached_bytes",
        "How much of the hot set this member has in memory.",
        CacheStatus::cachedBytes);
  }

  private void gauge(
      PrometheusRegistry registry, String name, String help, ToLongFunction<CacheStatus> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(
            gauge ->
                status(member.status())
                    .filter(it -> it.version() != 0)
                    .ifPresent(it -> gauge.call((double) value.applyAsLong(it))))
        .register(registry);
  }
}
