package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.member.BackupProblems.Activity;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.TakeoverMark;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.config.ArchiveCommand;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that the repository is the one that the cluster has used. On the primary, it also runs
 * {@code stanza-create} for a new repository, and {@code stanza-upgrade} when the cluster has
 * changed to another database system. Only {@link #isPreparing} is thread-safe.
 */
final class StanzaKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(StanzaKeeper.class);

  /**
   * How long the creation or upgrade of the stanza may take to have an effect. This includes the
   * minute that PostgreSQL waits before it retries a failed {@code archive_command}.
   */
  static final Duration GRACE = Duration.ofMinutes(2);

  /**
   * The content of the stop file, which tells it from the empty file of {@code pgbackrest stop}.
   */
  private static final String STOPPED_BY_REGENT = "regent\n";

  private final BackupProblems problems;
  private final RepositoryRecord record;
  private final Deadline absenceGrace = Deadline.after(GRACE);
  private final Deadline changeGrace = Deadline.expired(GRACE);

  StanzaKeeper(BackupProblems problems, RepositoryRecord record) {
    this.problems = problems;
    this.record = record;
  }

  /** Whether this member has just created or upgraded the stanza. */
  boolean isPreparing() {
    return !changeGrace.hasPassed();
  }

  /**
   * Returns the database system that this member runs. Returns empty until the member is ready, and
   * knows which repository the cluster has used.
   */
  Optional<ArchivedSystem> ownSystem(Repository repository, MemberStatus status)
      throws InterruptedException {
    if (!status.ready() || !record.refresh()) {
      return Optional.empty();
    }
    Path data = data(repository);
    try {
      int major = VersionFile.major(data);
      return Optional.of(new ArchivedSystem(ControlFile.of(data).systemId(), major));
    } catch (IOException | PostgresException | NumberFormatException e) {
      return Optional.empty(); // The data directory is being replaced.
    }
  }

  /**
   * Returns the problem if the cluster has used a repository at this location, and this is not that
   * repository. If {@code archive_command} would succeed nevertheless, it is made to fail, so that
   * PostgreSQL keeps the WAL for the right repository.
   */
  Optional<Finding> rejectSubstitute(Repository repository, Stanza stanza)
      throws IOException, InterruptedException {
    Optional<String> label = record.newestBackup(repository);
    if (label.isEmpty()) {
      return Optional.empty();
    } else if (!stanza.exists()) {
      return Optional.of(substitute(repository, "has lost this cluster's stanza"));
    } else if (label.get().isEmpty()
        || stanza.backups().stream().anyMatch(it -> it.label().compareTo(label.get()) >= 0)
        || repository.hasHad(label.get())) {
      return Optional.empty();
    }
    Path stop = repository.settings().stopFile();
    // The stop file would also keep pgBackRest from discarding WAL to protect the disk.
    if (!repository.settings().discardsWal() && !Files.exists(stop)) {
      Files.createDirectories(stop.resolveSibling(""));
      Durable.write(stop, STOPPED_BY_REGENT);
    }
    return Optional.of(
        substitute(
            repository,
            "is not the one that this cluster has used: it has never had backup " + label.get()));
  }

  /**
   * Starts or continues to use the repository, and returns its stanza. The stanza is created or
   * upgraded so that it accepts this member's database system, if that is allowed.
   *
   * @throws BackupException if another command holds pgBackRest's lock
   */
  Stanza use(Repository repository, Stanza found, ArchivedSystem own, MemberStatus status)
      throws IOException, InterruptedException {
    removeStopFile(repository);
    if (!repository.settings().isSecond()) { // The relay never sends a segment that is archived.
      preventSecondCopies(repository, found.rejectsSecondCopies(own));
    }
    Stanza stanza = prepare(repository, found, own, status) ? repository.stanza() : found;
    if (status.role().equals("primary") && stanza.current().equals(Optional.of(own))) {
      record.write(repository, stanza);
    }
    return stanza;
  }

  /** Lets {@code archive_command} run again, unless an operator has stopped pgBackRest. */
  static void removeStopFile(Repository repository) throws IOException {
    Path stop = repository.settings().stopFile();
    if (Files.exists(stop) && Files.readString(stop).equals(STOPPED_BY_REGENT)) {
      Durable.delete(stop);
    }
  }

  /** A standby needs the file too, because it archives its older segments after a promotion. */
  private static void preventSecondCopies(Repository repository, boolean isNeeded)
      throws IOException {
    Path file = data(repository).resolve(ArchiveCommand.COMPARE_FIRST);
    if (isNeeded == Files.exists(file)) {
      return;
    } else if (isNeeded) {
      Durable.write(file, "");
    } else {
      Files.deleteIfExists(file);
    }
    var unused = Repository.ofNode(repository.settings()); // The options depend on the file.
  }

  /** Returns whether the stanza was changed. */
  private boolean prepare(
      Repository repository, Stanza stanza, ArchivedSystem own, MemberStatus status)
      throws IOException, InterruptedException {
    if (stanza.current().equals(Optional.of(own))) {
      absenceGrace.renew();
      problems.clear(Activity.STANZA);
      return false;
    }
    if (!status.role().equals("primary")) {
      if (!stanza.exists() && absenceGrace.hasPassed()) {
        problems.report(
            Activity.STANZA,
            unavailable(
                "this member finds no stanza in the backup repository " + repository,
                "make sure that every data member uses the same repository, such as one shared mount"));
      } else {
        problems.clear(Activity.STANZA);
      }
      return false;
    }
    if (stanza.exists() && !succession(repository, own, status).mayUpgrade(stanza)) {
      problems.report(Activity.STANZA, foreign(repository));
      return false;
    }
    String command = stanza.exists() ? "stanza-upgrade" : "stanza-create";
    try {
      repository.pgBackRest().run(List.of(command));
      changeGrace.renew();
      LOG.info("{}: the backup repository {} accepts this database", command, repository);
      problems.clear(Activity.STANZA);
      return true;
    } catch (IOException e) {
      if (Kind.LOCKED.matches(e)) {
        throw e;
      }
      problems.report(Activity.STANZA, unavailable(Failures.describe(e)));
      return false;
    }
  }

  private static Succession succession(
      Repository repository, ArchivedSystem own, MemberStatus status) throws IOException {
    return new Succession(
        own,
        new TakeoverMark(data(repository)).text(),
        system -> status.clusterState().filter(state -> state.hasHad(system)).isPresent(),
        status.clusterState().flatMap(ClusterState::formerSystem).map(it -> it.id()));
  }

  private static Path data(Repository repository) {
    return repository.settings().node().postgres().dataDirectory();
  }

  /** Reports a failed access to the repository, with the advice that follows from the error. */
  static Finding unavailable(String error) {
    return unavailable(error, RepositoryRemedies.of(error));
  }

  private static Finding unavailable(String problem, String remedy) {
    return Finding.of(
        ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE,
        Tone.WARNING,
        problem,
        "this member cannot archive WAL or restore",
        remedy);
  }

  private static Finding substitute(Repository repository, String problem) {
    return unavailable(
        "the backup repository %s %s".formatted(repository, problem),
        "mount or reconnect the repository on this member; if it is permanently lost, run regent"
            + " backup init to start again with the repository that is there now");
  }

  private static Finding foreign(Repository repository) {
    return Finding.warning(
        ProblemCode.BACKUP_REPOSITORY_FOREIGN,
        "the backup repository %s belongs to another cluster, so this one is not backed up"
            .formatted(repository),
        "to recover the other cluster's data, use regent restore; to back up this cluster, set"
            + " regent.backup.stanza to another name");
  }
}
