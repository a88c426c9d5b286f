package dev.regent.node.instance.server;

import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the server starts with lower values of {@code max_connections} and the four
 * related limits than the primary has. A hot standby rejects lower values, so such a start uses
 * {@code hot_standby = off}. The server still starts in recovery (S8). Once it is promoted, the
 * lower values apply to the whole cluster.
 */
public final class LowerLimits {
  private static final Logger LOG = LoggerFactory.getLogger(LowerLimits.class);

  /**
   * How long a request stays valid. It has to expire, because the restart for which it was made may
   * have been rejected.
   */
  private static final Duration REQUEST_LIFETIME = Duration.ofMinutes(2);

  private final Path data;
  private final Configuration configuration;
  private final Postmaster postmaster;

  private volatile Deadline requestExpiry = Deadline.after(Duration.ZERO);

  /** The limits that the last start has lowered. */
  private volatile Set<String> lowered = Set.of();

  public LowerLimits(Path data, Configuration configuration, Postmaster postmaster) {
    this.data = data;
    this.configuration = configuration;
    this.postmaster = postmaster;
  }

  /**
   * Makes or withdraws the request that the next start uses lower limits, if any are configured.
   */
  public void request(boolean lower) {
    requestExpiry = Deadline.after(lower ? REQUEST_LIFETIME : Duration.ZERO);
  }

  /**
   * Decides whether the current start uses lower limits. A request applies to one start only. So if
   * the server fails with the lower limits, it starts as a hot standby the next time.
   */
  boolean applyToStart(int majorVersion, Map<String, Integer> limits) throws IOException {
    boolean isRequested = !requestExpiry.hasPassed();
    request(false);
    lowered =
        isRequested && !isPreventedBySlots(data, majorVersion)
            ? configuration.limitsToLower(limits).keySet()
            : Set.of();
    if (!lowered.isEmpty()) {
      LOG.info(
          "PostgreSQL starts with lower values of {}, and accepts no connections until it"
              + " is promoted",
          String.join(", ", lowered));
    }
    postmaster.expectHotStandby(lowered.isEmpty());
    return !lowered.isEmpty();
  }

  /** Whether the server was started with lower limits. */
  boolean areInUse() {
    return !lowered.isEmpty();
  }

  /**
   * Whether logical slots prevent a start with lower limits. From version 16 on, a standby that has
   * a logical slot does not start with {@code hot_standby = off}.
   */
  static boolean isPreventedBySlots(Path data, int majorVersion) throws IOException {
    return majorVersion >= 16 && !LogicalSlots.in(data).isEmpty();
  }

  /**
   * Makes a hot standby exit if its primary has higher limits, so that the node restarts the
   * standby with the primary's values. This happens if a member that still has the higher values is
   * promoted. When the standby reads those values in the WAL, PostgreSQL pauses replay. This method
   * resumes replay, which makes PostgreSQL exit.
   */
  void restartIfInsufficient(PersistentSession session) throws Exception {
    String isInsufficient =
        ControlFile.of(data).limits().entrySet().stream()
            .map(
                limit ->
                    "current_setting('%s')::int < %d".formatted(limit.getKey(), limit.getValue()))
            .collect(Collectors.joining(" or "));
    if (session.isTrue("select pg_is_wal_replay_paused() and (%s)".formatted(isInsufficient))) {
      LOG.warn(
          "PostgreSQL cannot replay WAL, because the primary has a higher max_connections or"
              + " related limit: restarting it with the primary's values");
      session.run("select pg_wal_replay_resume()");
    }
  }

  /** Reports a standby that was started with lower limits and has not been promoted yet. */
  public Optional<Finding> finding() {
    return areInUse() && postmaster.runs() && !postmaster.acceptsConnections()
        ? Optional.of(
            Finding.warning(
                ProblemCode.LIMITS_BEING_LOWERED,
                ("PostgreSQL runs with lower values of %s than the primary, so it accepts"
                        + " no connections until it is promoted")
                    .formatted(String.join(", ", lowered)),
                "if regent restart was interrupted, run it again"))
        : Optional.empty();
  }
}
