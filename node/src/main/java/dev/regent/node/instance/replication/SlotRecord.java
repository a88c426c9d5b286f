package dev.regent.node.instance.replication;

import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.protocol.values.Epoch;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the names of the primary's logical replication slots as settings of the role {@code
 * regent}. Unlike the slots, those settings are replicated. So a standby knows which slots it must
 * synchronize, and a new primary knows which slots were lost.
 */
public final class SlotRecord {
  private static final Logger LOG = LoggerFactory.getLogger(SlotRecord.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The setting that lists the valid logical slots. */
  private static final String ALL = "regent.logical_slots";

  /** The setting that lists the valid failover slots. */
  static final String FAILOVER = "regent.failover_slots";

  /** The setting that lists the lost slots. Only an operator resets it. */
  private static final String LOST = "regent.lost_slots";

  /** The setting for the generation of the epoch. Only a forced promotion begins a new one. */
  private static final String GENERATION = "regent.slot_generation";

  /**
   * The setting that lists the slots from before a forced promotion. Only an operator resets it.
   */
  private static final String DIVERGED = "regent.diverged_slots";

  /**
   * Selects the names of the logical slots. It leaves out slots that are still being created, and
   * those that a subscription uses only for the initial copy of a table.
   */
  private static final String PRESENT =
      """
      select coalesce(string_agg(slot_name, ',' order by slot_name), '') from pg_replication_slots slot
        where confirmed_flush_lsn is not null and not temporary and slot_name !~ '^pg_[0-9]+_sync_'""";

  private static final String INVALID =
      "coalesce(wal_status = 'lost' or to_jsonb(slot)->>'conflicting' = 'true', false)";

  private static final String STATE =
      """
      select (%1$s and not %5$s), (%1$s and not %5$s and to_jsonb(slot)->>'failover' = 'true'),
          (%1$s and %5$s), %2$s, %3$s, %4$s, %6$s, %7$s
        where not pg_is_in_recovery()"""
          .formatted(
              PRESENT,
              value(ALL),
              value(FAILOVER),
              value(LOST),
              INVALID,
              value(GENERATION),
              value(DIVERGED));

  private final Path data;
  private final Sessions sessions;
  private final PersistentSession session;
  private final OwnTransactions ownTransactions;
  private final Lock lock = new ReentrantLock();

  /**
   * The names of the slots that were valid at the promotion; null after they have been compared
   * with the recorded names. This need not be stored, because every start of a primary ends with a
   * promotion.
   */
  private final AtomicReference<@Nullable List<String>> atPromotion = new AtomicReference<>();

  /**
   * Whether the server is being promoted. During that time, the recorded names are still those of
   * the former primary's slots.
   */
  private volatile boolean promoting;

  private volatile String generation = "";

  public SlotRecord(
      Path data, Sessions sessions, PersistentSession session, OwnTransactions ownTransactions) {
    this.data = data;
    this.sessions = sessions;
    this.session = session;
    this.ownTransactions = ownTransactions;
  }

  /** An SQL expression for the comma-separated value of a setting; empty if it is not set. */
  static String value(String setting) {
    return ("coalesce((select split_part(each, '=', 2) from pg_db_role_setting, unnest(setconfig) each"
            + " where setrole = to_regrole('regent') and setdatabase = 0"
            + " and starts_with(each, '%s=')), '')")
        .formatted(setting);
  }

  /** Keeps the recorded slot names unchanged until {@link #promoted} is called. */
  public void promoting() {
    promoting = true;
  }

  /**
   * Notes which slots exist after the promotion, so that lost slots can be reported. Call this
   * before clients are admitted. Some consumers recreate a missing slot and then silently skip
   * changes, which would hide the loss. This method needs no login.
   */
  public void promoted(Epoch epoch) {
    generation = String.valueOf(epoch.generation());
    try {
      atPromotion.set(LogicalSlots.validIn(data));
    } catch (IOException e) {
      LOG.warn("cannot list the replication slots, so a lost slot may not be reported", e);
    }
    promoting = false;
  }

  /**
   * Updates the recorded slot names, and reports the slots that a promotion has lost or that
   * PostgreSQL has invalidated. Does nothing on a standby.
   */
  public void update() throws SQLException, IOException, InterruptedException {
    lock.lockInterruptibly();
    try {
      for (List<String> row : session.poll(STATE, Session.Reader::texts)) {
        if (!promoting) {
          update(
              row.get(0),
              row.get(1),
              row.get(2),
              new Recorded(row.get(3), row.get(4), row.get(5), row.get(6), row.get(7)));
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** The values of the settings. */
  private record Recorded(
      String all, String failover, String lost, String generation, String diverged) {}

  private void update(String all, String failover, String invalid, Recorded recorded)
      throws SQLException, IOException {
    List<String> survivors = atPromotion.get();
    Set<String> missing = survivors == null ? new TreeSet<>() : names(recorded.all());
    if (survivors != null) {
      survivors.forEach(missing::remove);
    }
    // An invalid slot leaves the recorded names, so it is not reported again after an
    // acknowledgment.
    names(invalid).stream().filter(names(recorded.all())::contains).forEach(missing::add);
    Set<String> lost = names(recorded.lost());
    lost.addAll(missing);

    List<String> statements = new ArrayList<>();
    change(statements, ALL, recorded.all(), all);
    change(statements, FAILOVER, recorded.failover(), failover);
    if (!missing.isEmpty()) {
      change(statements, LOST, recorded.lost(), String.join(",", lost));
    }
    if (survivors != null) {
      markDiverged(statements, survivors, recorded);
    }
    change(statements, GENERATION, recorded.generation(), all.isEmpty() ? "" : generation);
    if (!statements.isEmpty()) {
      try (Session writer = sessions.open(TIMEOUT)) {
        ownTransactions.run(writer, statements);
      }
    }
    atPromotion.compareAndSet(survivors, null);
    if (!missing.isEmpty()) {
      LOG.warn(
          "these logical replication slots were lost or invalidated, so their consumers"
              + " have missed changes: {}. Run regent explain SLOT_LOST",
          String.join(", ", missing));
    }
  }

  /**
   * After a forced promotion, a consumer may have received commits that this server lacks. It then
   * asks for a later position, and PostgreSQL skips the new commits before it without an error.
   */
  private void markDiverged(List<String> statements, List<String> survivors, Recorded recorded) {
    if (survivors.isEmpty() || List.of("", generation).contains(recorded.generation())) {
      return;
    }
    String slots = String.join(",", names(recorded.diverged() + "," + String.join(",", survivors)));
    change(statements, DIVERGED, recorded.diverged(), slots);
    LOG.warn(
        "the consumers of these logical replication slots may have received commits that the"
            + " forced promotion has lost: {}. Run regent explain SLOT_DIVERGED",
        slots);
  }

  private static void change(List<String> statements, String setting, String from, String to) {
    if (!from.equals(to)) {
      statements.add(
          to.isEmpty()
              ? "alter role regent reset " + setting
              : "alter role regent set %s = '%s'".formatted(setting, to));
    }
  }

  /**
   * Splits a comma-separated list. Entries that are not valid slot names are dropped, because the
   * result is inserted into SQL statements.
   */
  private static Set<String> names(String list) {
    return new TreeSet<>(
        Stream.of(list.split(",", -1)).filter(name -> name.matches("[a-z0-9_]+")).toList());
  }
}
