package dev.regent.node.instance.copy;

import dev.regent.core.values.Retention;
import dev.regent.node.disk.Durable;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.wal.Replay;
import dev.regent.node.instance.wal.WalBeginning;
import dev.regent.node.instance.wal.WalStream;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.KeptCopies;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the data directory of the primary, or of a standby, under a new copy id. WAL is received
 * from the first step to the last.
 */
public record Cloning(CopyPreparation preparation, Replay replay, CloneTools tools) {
  private static final Logger LOG = LoggerFactory.getLogger(Cloning.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Less local data than this is not compared with the source, because that saves no time. */
  private static final long WORTH_COMPARING = 256L << 20;

  private static final String SIZE =
      "select coalesce(sum(pg_database_size(oid)), 0) from pg_database"
          + " where has_database_privilege(oid, 'connect')"
          + " or pg_has_role('pg_read_all_stats', 'usage')";

  /**
   * How a clone is made.
   *
   * @param commands has the programs of the source's major version
   * @param bytes the size of the source's databases
   */
  private record Plan(
      Commands commands, BaseBackup way, BaseBackup.Place place, long bytes, CloneSpace space) {}

  /**
   * Clones the source.
   *
   * @param aside why the old data directory is set aside; empty if no reason is known yet
   */
  public DataDirectory.Present from(
      Upstream source, Retention retention, Optional<KeptCopies.Reason> aside, Attempt attempt)
      throws Exception {
    DataFolder folder = preparation.folder();
    new Placement(folder.data).require();
    Copy copy = CopyFile.fresh(preparation.me());
    UnfinishedClone state = new UnfinishedClone(folder.side);
    Position start = tools.sessions().position(source, TIMEOUT);
    Plan plan = plan(source, start, copy, aside, state, attempt);
    try (WalStream wal = copy(source, start, copy, plan, state, attempt)) {
      Optional<KeptCopies.Reason> reason;
      try {
        reason = prepare(source, retention, copy, aside, attempt);
      } catch (PostgresException e) {
        if (attempt.isWanted()) {
          state.distrust();
        }
        throw e;
      }
      attempt.begin(Attempt.Step.local("replacing the data directory"));
      tools.operatorFiles().save(); // The operator may have changed them during the clone.
      tools.logs().restore(folder.side.clone);
      tools.streams().continueAtStart(folder.side.clone, source);
      wal.deliverTo(Optional.empty());
      folder.side.adoptClone(reason);
    }
    return new Inspection(folder).present();
  }

  /**
   * The clone uses a different application name than the finished standby will. An unfinished clone
   * has not flushed its WAL, so it must not be able to confirm commits.
   */
  private static String nameOf(Copy copy) {
    return Sessions.APPLICATION_NAME + "_clone_" + copy.id();
  }

  private Plan plan(
      Upstream source,
      Position start,
      Copy copy,
      Optional<KeptCopies.Reason> aside,
      UnfinishedClone state,
      Attempt attempt)
      throws Exception {
    SideFolder side = preparation.folder().side;
    attempt.begin(Attempt.Step.onSource("measuring the source's databases"));
    try (Session session =
        attempt.opened(tools.sessions().forCloneChecks(source, nameOf(copy), TIMEOUT))) {
      int major = session.majorVersion();
      preparation.folder().requireBinaries(major, source.member());
      Commands commands = tools.versions().commands(() -> major);
      attempt.onCancel(commands::cancel);
      boolean hasProgram = commands.has(ProgramBaseBackup.PROGRAM);
      boolean hasSameTablespaces = side.tablespaces.match(session);
      boolean continues = hasSameTablespaces && state.examine(source, session, start.timeline());
      boolean compares = (!hasProgram || tools.isSlow(source)) && isWorthComparing();
      if (continues) {
        LOG.info("continuing the interrupted clone, whose files and WAL are still valid");
      } else if (compares && hasSameTablespaces) {
        side.keepFilesOfClone();
      } else {
        side.clearClone();
      }
      Tablespaces.Places tablespaces = side.tablespaces.make(session, copy);
      long bytes = Long.parseLong(session.text(SIZE));
      CloneSpace space = new CloneSpace(side, source.member(), aside);
      // A directory that is set aside frees no space afterwards, so some must remain.
      space.require(bytes + (aside.isPresent() ? bytes / 10 : 0) - sizeOf(side.clone), tablespaces);
      attempt.begin(Attempt.Step.onSource("waiting for a checkpoint on the source"));
      CloneChecks.beginning(session, source, start.timeline());
      Optional<Path> wal =
          continues
              ? Optional.of(side.clone.resolve("pg_wal")).filter(Files::isSymbolicLink)
              : side.walOf(copy);
      Path old = compares ? side.older() : side.clone;
      return new Plan(
          commands,
          tools.backup(commands, continues || compares || !hasProgram),
          new BaseBackup.Place(side.clone, old, tablespaces.folders(), wal),
          bytes,
          space);
    }
  }

  /** Makes the clone consistent and flushes it, unless an earlier attempt has done so. */
  private WalStream copy(
      Upstream source, Position start, Copy copy, Plan plan, UnfinishedClone state, Attempt attempt)
      throws Exception {
    SideFolder side = preparation.folder().side;
    if (state.isComplete()) {
      WalStream wal =
          tools.streams().begin(source, state.next().orElseThrow(), true, attempt::isWanted);
      wal.deliverTo(Optional.of(side.clone));
      return wal;
    }
    long begun = System.nanoTime();
    AtomicLong done = new AtomicLong();
    BaseBackup.Request request =
        new BaseBackup.Request(
            source, nameOf(copy), attempt, () -> beginCopying(plan, done, attempt), done::set);
    WalStream wal;
    CopiedPages pages = CopiedPages.watch(side);
    FlushedFiles flushed =
        new FlushedFiles(side).flushRegularly(plan.way() instanceof SqlBaseBackup);
    try {
      wal = plan.way().fetch(request, plan.place(), state);
    } catch (PostgresException | SQLException e) {
      throw attempt.isWanted() ? CloneChecks.explain(e, tools.streams().slot(), source, start) : e;
    } finally {
      flushed.close();
      pages.close();
    }
    try {
      flushed.requireNoFailure();
      CloneChecks.end(source, side.clone);
      DatabaseCopies.check(side.clone, attempt);
      CopiedPages.noteBackup(side, source.member(), BackupLabel.of(side.clone).start().lsn());
      attempt.begin(Attempt.Step.local("flushing the clone to disk"));
      flush(plan.commands(), plan.place());
      state.complete(source.member());
    } catch (Exception e) {
      wal.close();
      if (attempt.isWanted()) {
        state.distrust(); // A flush that has failed would succeed the second time.
      }
      throw e;
    }
    LOG.info(
        "cloned {} MB from {} in {} s",
        done.get() >> 20,
        source.member(),
        "%.1f".formatted((System.nanoTime() - begun) / 1e9));
    return wal;
  }

  private static void beginCopying(Plan plan, AtomicLong done, Attempt attempt) {
    attempt.show(new Attempt.Step("", true, done::get, plan::bytes));
    // Tablespaces are copied one after the other, so no disk fills at a steady rate.
    if (plan.place().tablespaces().isEmpty()) {
      List<Supplier<Optional<String>>> forecasts =
          plan.place().folders().stream()
              .map(
                  folder ->
                      plan.space()
                          .forecast(
                              folder,
                              () -> Files.getFileStore(folder).getUsableSpace(),
                              done::get,
                              plan.bytes(),
                              System::nanoTime))
              .toList();
      attempt.guard(() -> forecasts.stream().flatMap(it -> it.get().stream()).findFirst());
    }
  }

  /** The program starts all writes before it waits for any, which matters with many files. */
  static void flush(Commands commands, Path directory) throws IOException, InterruptedException {
    commands.runToEnd(List.of("initdb", "--sync-only", "--pgdata=" + directory), line -> false);
  }

  private static void flush(Commands commands, BaseBackup.Place place) throws Exception {
    flush(commands, place.side());
    for (Path folder : place.folders()) {
      Durable.syncFolder(folder.toRealPath().resolveSibling(""));
    }
  }

  /** Makes the clone this member's own, and returns why the old directory must be set aside. */
  private Optional<KeptCopies.Reason> prepare(
      Upstream source,
      Retention retention,
      Copy copy,
      Optional<KeptCopies.Reason> aside,
      Attempt attempt)
      throws IOException, InterruptedException {
    Path clone = preparation.folder().side.clone;
    if (!retention.accepts(ControlFile.of(clone).systemId())) {
      throw new PostgresException(
          "%s has switched to another database since the clone was requested"
              .formatted(source.member()));
    }
    Optional<String> missing = WalBeginning.missing(clone);
    if (missing.isPresent()) {
      throw cannotStart(source, missing.get());
    }
    preparation.adapt(clone, copy);
    // S16: only the finished clone shows which of the source's files are damaged.
    Optional<KeptCopies.Reason> reason =
        new SourceDamage(preparation.folder(), tools.sessions()).afterClone(aside, source, clone);
    if (reason.isPresent() || Replay.isIn(clone)) {
      attempt.begin(ReplayProgress.ofTrial(clone));
      try {
        replay.untilConsistent(clone); // S20: a clone that cannot start replaces nothing.
      } catch (ProgramFailedException e) {
        throw cannotStart(source, String.valueOf(e.getMessage()));
      }
    }
    return reason;
  }

  private static PostgresException cannotStart(Upstream source, String reason) {
    return new PostgresException(
        "the clone of %s cannot start: %s".formatted(source.member(), reason));
  }

  private boolean isWorthComparing() throws IOException {
    SideFolder side = preparation.folder().side;
    return isReadable(side.older()) && sizeOf(side.clone) + sizeOf(side.older()) >= WORTH_COMPARING;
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
}
