package dev.regent.node.instance.server;

import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.PromotionMark;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.ArchiveStatus;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Promotes a standby for the epoch for which this member was elected. */
public record Promotion(
    MemberId me,
    Path data,
    TriggerFile trigger,
    Postmaster postmaster,
    ServerWatch server,
    Configuration configuration) {
  private static final Logger LOG = LoggerFactory.getLogger(Promotion.class);
  private static final Duration IDLE = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /**
   * Promotes the server. The promotion does not use a login, because a lock replayed from the old
   * primary could block logins until the promotion is complete.
   *
   * @param wanted the number of the new timeline; a higher one is used if that number is taken
   * @param ordered whether the promotion is still wanted; false once the server was stopped
   */
  public PromotionRecord under(Epoch epoch, int wanted, BooleanSupplier ordered) throws Exception {
    RuntimeSettings before =
        configuration.endStreaming(data, ordered); // The standby may still have an upstream.
    Position reached = Position.NONE;
    if (!server.isPrimary()) {
      if (before.looksUpName()) {
        // Otherwise the promotion would wait for a WAL receiver that is resolving a host name.
        postmaster.reload();
      }

      reached = server.end();
      prepare(epoch, wanted, reached);
      server.endSlotCopying();
      postmaster.promote(ordered);
      await(server::isPrimary);
    }
    int timeline = ControlFile.of(data).timeline();
    Lsn began = new Timelines(data).startLsns(timeline).get(timeline);
    if (began == null) {
      throw new PostgresException("timeline %d has no history file in pg_wal".formatted(timeline));
    }
    if (before.streams() && !reached.equals(Position.NONE) && began.isAfter(reached.lsn())) {
      // More WAL arrived after prepare() had marked the segments.
      renewArchiveStatus(new Position(reached.timeline(), began));
    }
    // The boot id must be removed from regent.copy before the promotion is reported. Otherwise a
    // reboot would give the primary's data directory a new copy id.
    new CopyFile(me, data).recordPrimary();
    return new PromotionRecord(epoch, me, timeline, began);
  }

  /**
   * Writes the promotion mark to the data directory (S8). Also reserves timeline numbers, so that
   * PostgreSQL chooses the timeline number that belongs to the epoch (S13).
   */
  private void prepare(Epoch epoch, int wanted, Position reached)
      throws IOException, InterruptedException {
    Timelines timelines = new Timelines(data);
    int next = timelines.next(reached.timeline());

    // PostgreSQL would use any unreserved number below the history files of another primary.
    timelines.reserve(reached.timeline() + 1, Math.max(next, wanted) - 1);
    renewArchiveStatus(reached);
    // Clients may write from now on, so the adoption can no longer be undone.
    new AdoptionMark(data).remove();
    new PromotionMark(data).set(epoch, timelines.next(reached.timeline()));
    consumeTriggerFile(epoch);
  }

  /**
   * Marks WAL segments as ready for archiving, because the old primary may not have archived them.
   * A failure is only logged, because a failover must not depend on the archive. Does nothing
   * unless archiving is idempotent.
   */
  private void renewArchiveStatus(Position reached) throws InterruptedException {
    if (!configuration.archivesAgain()) {
      return;
    }
    try {
      new ArchiveStatus(data).renew(reached, ControlFile.of(data).segmentSize());
    } catch (IOException | PostgresException e) {
      LOG.warn(
          "cannot mark WAL for archiving that the old primary may not have archived, so"
              + " the archive may have a gap: take a full backup",
          e);
    }
  }

  /** Waits for the promotion. PostgreSQL first replays all received WAL. */
  private void await(Deadline.Condition<Exception> promoted) throws Exception {
    ProcessProgress progress = new ProcessProgress("promotion", server.replay(), IDLE);
    while (!promoted.holds()) {
      if (!postmaster.runs()) {
        throw new PostgresException(
            "PostgreSQL exited during the promotion: " + postmaster.lastLog());
      }
      progress.require();
      Deadline.pause(POLL_INTERVAL);
    }
  }

  /**
   * Writes and removes the operator's trigger file. Problems with it are only logged, because the
   * member is already elected.
   */
  private void consumeTriggerFile(Epoch epoch) {
    try {
      trigger.write("epoch " + epoch);
      if (!trigger.consume()) {
        LOG.warn(
            "another user replaced the trigger file during the promotion; the promotion continues");
      }
    } catch (IOException e) {
      LOG.warn("cannot write the trigger file; the promotion continues without it", e);
    }
  }
}
