package dev.regent.node.instance.copy;

import dev.regent.core.values.Retention;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.wal.SavedWal;
import dev.regent.node.postgres.config.AsynchronousMark;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.KeptCopies.Reason;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.PromotionRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the surplus WAL of a stopped server before a rewind or a clone, and finds out whether the
 * whole data directory must be set aside (S16).
 */
public record Preservation(DataFolder folder, Sessions sessions, SavedWal savedWal) {
  private static final Logger LOG = LoggerFactory.getLogger(Preservation.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String ASYNCHRONOUS =
      "commits did not wait for a standby (synchronous_commit was off or local)";

  /** Saves the WAL, and returns why the directory must be set aside; empty if it need not be. */
  public Optional<Reason> run(Retention retention, Upstream source, Attempt attempt)
      throws SQLException, IOException, InterruptedException {
    boolean absent =
        !Files.exists(folder.data) || (Files.isReadable(folder.data) && folder.isAbsent());
    if (absent || new Inspection(folder).isToBeAdopted()) {
      return Optional.empty();
    }
    Optional<String> doubt =
        retention
            .doubt()
            .or(
                () ->
                    Optional.of(ASYNCHRONOUS)
                        .filter(it -> new AsynchronousMark(folder.data).isSet()));
    Optional<String> lost = new SourceDamage(folder, sessions).lostOn(source, attempt);
    attempt.begin(Attempt.Step.local("saving WAL that the primary lacks"));
    if (lost.isPresent() || retention.scope() == Retention.Scope.DIVERGED) {
      return Optional.of(
          new Reason(Stream.concat(doubt.stream(), lost.stream()).reduce("%s, and %s"::formatted)));
    }
    // Damaged WAL may be saved only in part, so the doubt remains with the directory.
    return save(retention, doubt, source)
        .or(
            () ->
                Optional.of(new Reason(doubt))
                    .filter(it -> retention.scope() == Retention.Scope.DAMAGED));
  }

  private Optional<Reason> save(Retention retention, Optional<String> doubt, Upstream source)
      throws SQLException, IOException, InterruptedException {
    if (retention.history().isEmpty()) {
      return Optional.empty();
    }
    NavigableMap<Integer, Lsn> starts = new TreeMap<>();
    for (PromotionRecord promotion : retention.history()) {
      starts.put(promotion.timeline(), promotion.switchLsn());
    }
    // The source also knows the timelines of interrupted promotions, which are never recorded.
    int oldest = starts.firstKey();
    timelinesOf(source)
        .forEach((timeline, lsn) -> starts.putIfAbsent(Math.max(timeline, oldest), lsn));
    try {
      savedWal.save(starts, doubt);
      return Optional.empty();
    } catch (IOException | RuntimeException e) { // The files may be damaged in any way.
      String failure = "its WAL cannot be saved: " + Failures.describe(e);
      LOG.warn("this member's data is about to be replaced, and {}", failure);
      return doubt.map(it -> new Reason(Optional.of(it + ", and " + failure)));
    }
  }

  /** Returns where the source's timelines began; empty if it has another database system. */
  private Map<Integer, Lsn> timelinesOf(Upstream source)
      throws SQLException, IOException, InterruptedException {
    try (Session session = sessions.replicator(source, TIMEOUT)) {
      int timeline = Sessions.identify(session).timeline();
      if (timeline == 1 || !ControlFile.belongsTo(folder.data, session.text("IDENTIFY_SYSTEM"))) {
        return Map.of();
      }
      String history =
          session.ask("TIMELINE_HISTORY " + timeline, rows -> rows.next() ? rows.getString(2) : "");
      return Timelines.startLsns(timeline, history);
    }
  }
}
