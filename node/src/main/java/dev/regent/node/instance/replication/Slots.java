package dev.regent.node.instance.replication;

import static dev.regent.node.instance.replication.SlotPositions.ARCHIVE;
import static dev.regent.node.instance.replication.SlotPositions.REWIND;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains physical replication slots. Every data member has a slot for each other data member, so
 * that after a promotion it still has the WAL that the others need. A slot keeps WAL only up to
 * {@code max_slot_wal_keep_size}.
 */
public final class Slots {
  private static final Logger LOG = LoggerFactory.getLogger(Slots.class);
  private static final String PREFIX = "regent_";

  /**
   * WAL that a standby replays before it advances its slots again. A member's slot must not lag by
   * much more, because the lag counts toward the limit after a promotion.
   */
  private static final long ADVANCE_BYTES = 16 << 20;

  private static final Duration ADVANCE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CONNECT_RETRY_TIME = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
  private static final String DUPLICATE = "42710";
  private static final String MISSING = "42704";
  private static final String UNREACHABLE = "08001";

  /**
   * Matches the application name with which a member's standby streams ({@link
   * dev.regent.protocol.values.Copy#applicationName}).
   */
  private static final String COPY = "^[a-z][a-z0-9-]*_[0-9a-f]{16}$";

  private static final String CREATE = "CREATE_REPLICATION_SLOT \"%s\" PHYSICAL RESERVE_WAL";

  private static final String ARCHIVES = "select current_setting('archive_mode') <> 'off'";

  /**
   * Terminates the newest WAL senders of clients if clients use more than their share of {@code
   * max_wal_senders}. Otherwise members could not connect.
   */
  private static final String END_EXCESS_SENDERS =
      """
      select pg_terminate_backend(pid) from (
          select pid, row_number() over (order by backend_start) as place from pg_stat_replication
          where usename is distinct from 'replicator') clients
        where place > current_setting('max_wal_senders')::int - %d\
      """
          .formatted(Configuration.OF_MEMBERS);

  /**
   * Matches the slots on a standby that hold back vacuum. A former primary's slots keep the {@code
   * xmin} of the last hot standby feedback that they received. Once that server is a standby, it
   * keeps reporting the old {@code xmin} to the new primary, whose vacuum then cannot remove dead
   * rows.
   *
   * <p>Advancing a slot does not clear its {@code xmin}, so the slot is dropped and created again.
   * The new slot keeps no WAL from before the last restartpoint, but a lagging member may still
   * need that WAL. So a slot that keeps such older WAL is matched only once its {@code xmin} is a
   * million transactions old.
   */
  private static final String HOLDS_BACK_VACUUM =
      """
      pg_is_in_recovery() and coalesce(xmin, catalog_xmin) is not null
        and (restart_lsn >= (select redo_lsn from pg_control_checkpoint())
          or greatest(age(xmin), age(catalog_xmin)) > 1000000)""";

  private final MemberId me;
  private final Sessions sessions;

  /** PostgreSQL rejects a change of a slot while another session changes it. */
  private final ReentrantLock changing = new ReentrantLock();

  /**
   * The members that have last received WAL from this standby, during a clone or as cascading
   * standbys. Their slots on the primary do not show which WAL they have. Guarded by {@link
   * #changing}.
   */
  private final Set<MemberId> downstream = new HashSet<>();

  private final Deadline nextAdvance = Deadline.expired(ADVANCE_INTERVAL);
  private volatile CompletableFuture<?> advancing = CompletableFuture.completedFuture(null);
  private volatile Lsn advancedTo = Lsn.ZERO;
  private volatile boolean mayLackSlots = true;
  private volatile Optional<Upstream> lastUpstream = Optional.empty();
  private volatile List<MemberId> peers;

  /** Why {@link #reserveOn} has last failed. A failure that repeats is logged only once. */
  private volatile String lastFailure = "";

  public Slots(MemberId me, List<MemberId> peers, Sessions sessions) {
    this.me = me;
    this.peers = List.copyOf(peers);
    this.sessions = sessions;
  }

  /** Sets the members that have slots. */
  public void peers(List<MemberId> members) {
    peers = List.copyOf(members);
  }

  /**
   * The name of a member's slot, with underscores for hyphens. It is unique, because members' names
   * have no underscores.
   */
  public static String nameOf(MemberId member) {
    return PREFIX + member.name().replace('-', '_');
  }

  /**
   * Creates missing slots, and drops those of former members. Also advances the slots through which
   * no standby streams: all slots on a standby, and the archive's slot on the primary.
   *
   * @param upstream the server from which this one streams; empty if it does not
   */
  public void keep(Optional<Upstream> upstream) throws SQLException, IOException {
    List<MemberId> members = peers;
    changing.lock();
    try (Session session = sessions.open(TIMEOUT)) {
      SlotPositions positions = new SlotPositions(session);
      boolean archives = session.isTrue(ARCHIVES);
      boolean standby = session.inRecovery();
      List<String> slots = wanted(members, archives, standby);
      String names = slots.stream().collect(Collectors.joining("','", "'", "'"));
      endStreamsOfFormerMembers(session, members, names);
      session.run(END_EXCESS_SENDERS);
      String kept = !standby && positions.mayBeRewoundTo() ? names + ",'" + REWIND + "'" : names;
      // A slot that exceeded max_slot_wal_keep_size is unusable, so it is created again.
      recreate(session, slots, "wal_status = 'lost' or slot_name not in (%s)".formatted(kept));
      if (standby && upstream.isPresent()) {
        advance(positions, upstream.get(), session.lsn("select pg_last_wal_replay_lsn()"));
        if (archives) {
          Lsn redo = positions.redo();
          positions.advance(
              ARCHIVE, keptIn(ARCHIVE, upstream.get()).filter(redo::isAfter).orElse(redo));
        }
        recreate(session, slots, HOLDS_BACK_VACUUM);
      } else if (!standby && archives) {
        positions.advanceArchiveSlot();
      }
    } finally {
      changing.unlock();
    }
  }

  private static List<String> wanted(List<MemberId> members, boolean archives, boolean standby) {
    List<String> slots = new ArrayList<>(members.stream().map(Slots::nameOf).toList());
    if (archives) {
      slots.add(ARCHIVE);
    }
    // A slot that a primary created would begin after its promotion, and be useless.
    if (standby) {
      slots.add(REWIND);
    }
    return slots;
  }

  /**
   * Creates and advances a standby's slots in the background if it has begun to follow a server, or
   * has replayed much WAL. That continues without an upstream, because a standby replays its
   * backlog before its promotion. Does not block, and must not be called concurrently.
   */
  public void seen(ReplicationView view, Optional<Upstream> upstream) {
    lastUpstream = view.inRecovery() ? upstream.or(() -> lastUpstream) : Optional.empty();
    Lsn replayed = view.replayed();
    if (lastUpstream.isEmpty()
        || replayed.equals(Lsn.ZERO)
        || (!mayLackSlots && replayed.bytesAfter(advancedTo) < ADVANCE_BYTES)
        || !nextAdvance.hasPassed()
        || !advancing.isDone()) {
      return;
    }
    Upstream primary = lastUpstream.get();
    advancedTo = replayed;
    nextAdvance.renew();
    // After a failure, the next call of keep does the same, and reports the error.
    advancing =
        Calls.repeat(
            "advancing replication slots",
            TIMEOUT.multipliedBy(peers.size() + 1L),
            () -> advanceOnStandby(primary, replayed));
  }

  /**
   * Makes the next poll create this standby's own slots. A clone has none, and may be promoted
   * before the next call of {@link #keep}.
   */
  void noteFollowing() {
    advancedTo = Lsn.ZERO;
    mayLackSlots = true;
  }

  private boolean advanceOnStandby(Upstream primary, Lsn replayed)
      throws SQLException, IOException {
    changing.lock();
    try (Session session = sessions.open(TIMEOUT)) {
      boolean standby = session.inRecovery();
      if (standby) {
        try {
          if (mayLackSlots) {
            create(session, wanted(peers, session.isTrue(ARCHIVES), true));
            mayLackSlots = false;
          }
        } finally {
          advance(new SlotPositions(session), primary, replayed);
        }
      }
      return standby;
    } finally {
      changing.unlock();
    }
  }

  /** Drops Regent's inactive slots that meet the condition, then creates all missing slots. */
  private static void recreate(Session session, List<String> slots, String condition)
      throws SQLException {
    session.run(
        "select pg_drop_replication_slot(slot_name) from pg_replication_slots where %s and (%s)"
            .formatted(SlotPositions.IDLE, condition));
    create(session, slots);
  }

  private static void create(Session session, List<String> slots) throws SQLException {
    for (String slot : slots) {
      session.run(
          ("select pg_create_physical_replication_slot('%1$s', true) where not exists"
                  + "(select from pg_replication_slots where slot_name = '%1$s')")
              .formatted(slot));
    }
  }

  /** Ends the streams of former members, with or without a slot. */
  private static void endStreamsOfFormerMembers(
      Session session, List<MemberId> members, String slots) throws SQLException {
    String names =
        members.stream().map(MemberId::name).collect(Collectors.joining("','", "'", "'"));
    session.run(
        "select pg_terminate_backend(pid) from pg_stat_replication where application_name ~ '%s'"
                .formatted(COPY)
            + " and split_part(application_name, '_', 1) not in (%s)".formatted(names));
    session.run(
        "select pg_terminate_backend(active_pid) from pg_replication_slots where"
            + " slot_name like 'regent\\_%' and slot_type = 'physical' and not temporary and active"
            + " and slot_name not in (%s)".formatted(slots));
  }

  /**
   * Advances this standby's slot for each member to the WAL that the member is known to have. The
   * primary has everything that was replayed here, and its slots show what the others have.
   */
  private void advance(SlotPositions positions, Upstream primary, Lsn replayed)
      throws SQLException, IOException {
    positions.advance(nameOf(primary.member()), replayed);
    positions.advanceRewindSlot();
    for (MemberId member : peers) {
      String slot = nameOf(member);
      if (positions.isActive(slot)) {
        downstream.add(member);
      } else if (!member.equals(primary.member())
          && (!downstream.contains(member) || isActiveOn(primary, slot))) {
        downstream.remove(member);
        positions.advance(slot, keptIn(slot, primary).orElse(positions.redo()));
      }
    }
  }

  private boolean isActiveOn(Upstream primary, String slot) throws SQLException, IOException {
    try (Session session = sessions.forCloneChecks(primary, Sessions.APPLICATION_NAME, TIMEOUT)) {
      return new SlotPositions(session).isActive(slot);
    }
  }

  private Optional<Lsn> keptIn(String slot, Upstream primary) throws SQLException, IOException {
    try (Session session = sessions.replicator(primary, TIMEOUT)) {
      return restart(session, slot);
    }
  }

  /**
   * The position from which a slot keeps WAL; empty if there is no such slot, or its WAL is lost.
   */
  private static Optional<Lsn> restart(Session session, String name) throws SQLException {
    return session.ask(
        "READ_REPLICATION_SLOT \"%s\"".formatted(name),
        rows ->
            Optional.ofNullable(rows.next() ? rows.getString("restart_lsn") : null)
                .map(Lsn::parse));
  }

  /**
   * The result of contacting the upstream before streaming from it.
   *
   * @param reached whether the upstream answered
   * @param slot whether this member has a slot there; without one, streaming works as long as the
   *     upstream still has the WAL
   * @param fromMemory whether commits may be confirmed before the standby has flushed them; true
   *     unless the upstream says otherwise (S4)
   */
  record Terms(boolean reached, boolean slot, boolean fromMemory) {}

  /**
   * Whether the primary may use {@code remote_write}. A primary with an older Regent release does
   * not report that; the method then returns true, which is the safe assumption.
   */
  private static boolean reliesOnMemory(Session primary) {
    try {
      return !primary.text("SHOW " + Configuration.FROM_MEMORY).equals("off");
    } catch (SQLException e) {
      return true;
    }
  }

  /**
   * Creates this member's slot on the primary. Uses the replication protocol, which the role {@code
   * replicator} is allowed to use.
   *
   * @param timelines this member's timeline history files. This method adds an empty file for each
   *     timeline number that the primary's history skips, so that PostgreSQL does not request each
   *     of those files before it streams
   */
  Terms reserveOn(Upstream primary, Timelines timelines) throws InterruptedException {
    String name = nameOf(me);
    boolean reached = false;
    boolean fromMemory = true;
    try (Session session = connectWithRetries(primary)) {
      reached = true;
      fromMemory = reliesOnMemory(session);
      reserveSkippedTimelines(session, timelines);
      String create = CREATE.formatted(name);
      try {
        session.run(create);
      } catch (SQLException e) {
        if (!DUPLICATE.equals(e.getSQLState())) {
          throw e;
        }
        if (restart(session, name).isEmpty()) {
          session.run("DROP_REPLICATION_SLOT \"%s\"".formatted(name));
          session.run(create);
        }
      }
      lastFailure = "";
      return new Terms(true, true, fromMemory);
    } catch (SQLException | IOException e) {
      String failure = "%s: %s".formatted(primary.member(), Failures.describe(e));
      if (!failure.equals(lastFailure)) {
        LOG.info("cannot create a replication slot on {}", failure);
      }
      lastFailure = failure;
      return new Terms(reached, false, fromMemory);
    }
  }

  private static void reserveSkippedTimelines(Session primary, Timelines timelines) {
    try {
      int timeline = Sessions.identify(primary).timeline();
      if (timelines.lacksBefore(timeline)) {
        timelines.reserveUnused(
            timeline, primary.ask("TIMELINE_HISTORY " + timeline, Slots::content));
      }
    } catch (SQLException | IOException e) {
      LOG.info(
          "cannot read the primary's timeline history, so streaming may take longer to start: {}",
          Failures.describe(e));
    }
  }

  private static String content(ResultSet history) throws SQLException {
    history.next();
    return history.getString("content");
  }

  /**
   * Drops and recreates this member's slot on the primary, because the old slot may refer to WAL
   * that was removed. Returns the position from which the primary keeps WAL.
   */
  public Lsn recreateOn(Upstream primary) throws SQLException, IOException {
    String name = nameOf(me);
    try (Session session = sessions.replicator(primary, TIMEOUT)) {
      try {
        session.run("DROP_REPLICATION_SLOT \"%s\" WAIT".formatted(name));
      } catch (SQLException e) {
        if (!MISSING.equals(e.getSQLState())) {
          throw e;
        }
      }
      session.run(CREATE.formatted(name));
      return restart(session, name).orElseThrow();
    }
  }

  /**
   * Connects to the primary. Retries for up to a second if the primary is unreachable, because the
   * fence may be about to allow the connection.
   */
  private Session connectWithRetries(Upstream primary)
      throws SQLException, IOException, InterruptedException {
    Deadline deadline = Deadline.after(CONNECT_RETRY_TIME);
    while (true) {
      try {
        return sessions.replicator(primary, TIMEOUT);
      } catch (SQLException e) {
        if (!UNREACHABLE.equals(e.getSQLState()) || !deadline.waitToRetry(POLL_INTERVAL)) {
          throw e;
        }
      }
    }
  }
}
