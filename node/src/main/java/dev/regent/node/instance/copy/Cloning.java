package dev.regent.node.instance.copy;

import dev.regent.core.values.Retention;
import dev.regent.node.disk.Durable;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.wal.Replay;
import dev.regent.node.instance.wal.WalBeginning;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.PeriodicJob;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.KeptCopies;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the data directory of the primary, or of a standby, under a new copy id. */
public final class Cloning {
  private static final Logger LOG = LoggerFactory.getLogger(Cloning.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The timeout for a checkpoint on the source, which may have much to write. */
  private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(15);

  /**
   * An existing data directory below this size is not reused, because comparing it with the source
   * would save no time.
   */
  private static final long WORTH_COMPARING = 256L << 20;

  private static final String CHECKPOINTED = "select timeline_id from pg_control_checkpoint()";
  private static final String SIZE =
      "select coalesce(sum(pg_database_size(oid)), 0) from pg_database"
          + " where has_database_privilege(oid, 'connect')"
          + " or pg_has_role('pg_read_all_stats', 'usage')";

  private final MemberId me;
  private final DataFolder folder;
  private final CopyPreparation adaptation;
  private final Replay replay;
  private final BaseBackup backup;
  private final BaseBackup completion;
  private final Sessions sessions;
  private volatile Optional<CloneProgress> progress = Optional.empty();

  /**
   * Creates the object without starting a clone.
   *
   * @param backup makes a complete copy
   * @param completion transfers only the differences from an existing copy
   */
  public Cloning(
      MemberId me,
      DataFolder folder,
      CopyPreparation adaptation,
      Replay replay,
      BaseBackup backup,
      BaseBackup completion,
      Sessions sessions) {
    this.me = me;
    this.folder = folder;
    this.adaptation = adaptation;
    this.replay = replay;
    this.backup = backup;
    this.completion = completion;
    this.sessions = sessions;
  }

  /**
   * Clones the source.
   *
   * @param aside why the old data directory is set aside; empty if no reason is known yet
   * @param wanted returns false once the clone is cancelled, possibly before a process has started
   */
  public DataDirectory.Present from(
      Upstream source,
      Retention retention,
      Optional<KeptCopies.Reason> aside,
      BooleanSupplier wanted)
      throws Exception {
    new Placement(folder.data).require();
    Path side = folder.side.clone;
    Copy copy = CopyFile.fresh(me);
    // The clone uses a different application name than the finished standby will. An unfinished
    // clone has not flushed its WAL, so it must not be able to confirm commits.
    String name = Sessions.APPLICATION_NAME + "_clone_" + copy.id();
    Tablespaces.Places tablespaces;
    long bytes;
    boolean resumes;
    try (Session session = sessions.forCloneChecks(source, name, TIMEOUT)) {
      folder.requireBinaries(session.majorVersion(), source.member());
      resumes = !Tablespaces.any(session) && isWorthResuming();
      if (resumes) {
        folder.side.keepInterruptedClone();
      } else {
        folder.side.clearClone();
      }
      tablespaces = folder.side.tablespaces.make(session, copy);
      bytes = Long.parseLong(session.text(SIZE));
      // A directory that is set aside frees no space afterwards, so some must remain.
      checkDiskSpace(aside.isPresent() ? bytes + bytes / 10 : bytes, source, tablespaces);
      checkBeginning(session, source);
    }
    LOG.debug("cloning {}", source.member());
    long start = System.nanoTime();
    BaseBackup.Place place =
        new BaseBackup.Place(
            side, folder.side.older(), tablespaces.folders(), folder.side.walOf(copy));
    BaseBackup way = resumes ? completion : backup;
    CloneProgress begun = new CloneProgress(bytes, () -> way.done(place), way::cancel);
    try {
      progress = Optional.of(begun);
      way.fetch(source, place, name, wanted);
    } catch (PostgresException | SQLException | IOException e) {
      if (begun.hasStalled()) {
        throw new PostgresException(
            "no data arrived from %s for %d min"
                .formatted(source.member(), CloneProgress.STALL_LIMIT.toMinutes()),
            e);
      }
      throw e;
    } finally {
      progress = Optional.empty();
    }
    LOG.info(
        "cloned {} MB from {} in {} s",
        Durable.sizeOf(side) >> 20,
        source.member(),
        "%.1f".formatted((System.nanoTime() - start) / 1e9));
    checkEnd(source, side);
    if (!retention.accepts(ControlFile.of(side).systemId())) {
      throw new PostgresException(
          "%s has switched to another database since the clone was ordered"
              .formatted(source.member()));
    }
    Optional<String> missing = WalBeginning.missing(side);
    if (missing.isPresent()) {
      throw cannotStart(source, missing.get());
    }
    adaptation.adapt(side, copy);
    // S16: only the finished clone shows which of the source's files are damaged.
    Optional<KeptCopies.Reason> reason =
        new SourceDamage(folder, sessions).afterClone(aside, source, side);
    if (reason.isPresent()) {
      requireWanted(wanted);
      try {
        replay.untilConsistent(side); // S20: a clone that cannot start replaces nothing.
      } catch (ProgramFailedException e) {
        throw cannotStart(source, String.valueOf(e.getMessage()));
      }
    }
    requireWanted(wanted);
    folder.side.adoptClone(reason);
    return new Inspection(folder).present();
  }

  private static void requireWanted(BooleanSupplier wanted) {
    if (!wanted.getAsBoolean()) {
      throw new PostgresException("the clone was cancelled");
    }
  }

  private static PostgresException cannotStart(Upstream source, String reason) {
    return new PostgresException(
        "the clone of %s cannot start: %s".formatted(source.member(), reason));
  }

  /**
   * Whether the files of an interrupted clone or an older data directory are large enough to be
   * worth reusing. Comparing them with the source also takes time.
   */
  private boolean isWorthResuming() throws IOException {
    Path older = folder.side.older();
    return isReadable(older) && sizeOf(folder.side.clone) + sizeOf(older) >= WORTH_COMPARING;
  }

  private static boolean isReadable(Path copy) {
    try {
      return !Files.isDirectory(copy) || Durable.isReadable(copy);
    } catch (IOException | UncheckedIOException e) {
      return false;
    }
  }

  private static long sizeOf(Path copy) throws IOException {
    return Files.isDirectory(copy) ? Durable.sizeOf(copy) : 0;
  }

  /**
   * Fails if there is not enough disk space for the clone. The old data directory is kept until the
   * clone is complete (S13), so both must fit.
   */
  private void checkDiskSpace(long all, Upstream source, Tablespaces.Places tablespaces)
      throws IOException {
    Path parent = folder.side.data.resolveSibling("");
    Map<FileStore, Long> bytes = new HashMap<>(tablespaces.bytes());
    long missing = all - tablespaces.total() - sizeOf(folder.side.clone);
    bytes.merge(Files.getFileStore(parent), missing, Long::sum);
    for (Map.Entry<FileStore, Long> each : bytes.entrySet()) {
      long free = each.getKey().getUsableSpace();
      while (each.getValue() > free && folder.side.kept.freeSpace()) {
        free = each.getKey().getUsableSpace();
      }
      if (each.getValue() > free) {
        throw new PostgresException(
            ("the databases of %s take %d MB on %s, and %d MB are free. Free some space."
                    + " If you do not need this member's old data, you can instead stop this node"
                    + " and delete %s and %s")
                .formatted(
                    source.member(),
                    each.getValue() >> 20,
                    each.getKey().name(),
                    free >> 20,
                    folder.side.data,
                    folder.side.rewind));
      }
    }
  }

  /**
   * Fails early if {@link #checkEnd} would reject the clone, possibly hours later. A backup of a
   * standby begins at the standby's last restartpoint, which must be on the timeline that the
   * standby is replaying. If the restartpoint is on an older timeline, this method runs {@code
   * CHECKPOINT} on the standby, and fails if that does not help.
   */
  private void checkBeginning(Session session, Upstream source) throws SQLException, IOException {
    if (!session.inRecovery()) {
      return;
    }
    String replayed = Integer.toString(sessions.position(source, TIMEOUT).timeline());
    if (!session.text(CHECKPOINTED).equals(replayed)) {
      session.timeout(CHECKPOINT_TIMEOUT);
      session.run("checkpoint");
      if (!session.text(CHECKPOINTED).equals(replayed)) {
        throw new PostgresException(
            "%s has no checkpoint of timeline %s yet".formatted(source.member(), replayed));
      }
    }
  }

  /**
   * Fails if the source is a standby that changed its timeline during the clone, because it
   * followed a new primary. The clone may then lack WAL. A server started from that clone has no
   * upstream (S5), and would wait for the missing WAL forever.
   */
  private static void checkEnd(Upstream source, Path side)
      throws IOException, InterruptedException {
    BackupLabel label = BackupLabel.of(side);
    int end = ControlFile.of(side).minimumRecoveryEnd().timeline();
    if (label.ofStandby() && label.start().timeline() != end) {
      throw new PostgresException(
          "%s went from timeline %d to %d during the clone"
              .formatted(source.member(), label.start().timeline(), end));
    }
  }

  /** Returns the job that measures the progress while a clone runs. */
  public PeriodicJob.Plan progressJob() {
    Job job = new Job("measuring the clone", () -> progress.ifPresent(CloneProgress::measure));
    return new PeriodicJob.Plan(
        "clone-progress",
        job,
        Duration.ofSeconds(2),
        Duration.ofMinutes(10),
        () -> progress.isPresent());
  }

  /** Describes the progress of the current clone; empty if there is none. */
  public String progress() {
    return progress.map(CloneProgress::describe).orElse("");
  }

  /** Cancels the current clone. */
  public void cancel() {
    backup.cancel();
    completion.cancel();
  }

  /** Reports a clone that has made no progress for some minutes. */
  public Optional<Finding> problem() {
    return progress.flatMap(CloneProgress::problem);
  }
}
