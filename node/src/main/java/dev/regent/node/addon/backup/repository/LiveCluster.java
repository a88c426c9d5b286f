package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs the pgBackRest commands that need the cluster's primary. On a standby, pgBackRest reaches
 * the primary through the primary's pgBackRest server. Every backup takes a lock on the primary, so
 * only one backup runs in the cluster at a time. If the repository is the second one or on an
 * arbiter, a standby asks the primary's node to run the commands instead.
 */
public final class LiveCluster {
  /**
   * The type to request for a database's first backup. pgBackRest changes it to a full backup if
   * none exists, and decides that under its lock. If a member and a command both find that the
   * backup is missing, the database is therefore copied only once.
   */
  public static final String FULL_IF_MISSING = "diff";

  private static final Duration DEADLINE = Duration.ofSeconds(10);

  private final Repository repository;
  private final PgBackRest pgBackRest;

  /**
   * The options that tell pgBackRest how to reach the primary; empty if this member is the primary.
   */
  private final List<String> primary;

  /** The primary, if it must run the commands for this member. */
  private final Optional<MemberRow> delegate;

  private LiveCluster(
      Repository repository,
      PgBackRest pgBackRest,
      List<String> primary,
      Optional<MemberRow> delegate) {
    this.pgBackRest = pgBackRest;
    this.delegate = delegate;
    this.repository = repository;
    this.primary = primary;
  }

  /**
   * Finds the primary by asking the local node. Fails if there is no primary, or if the primary is
   * another member that runs no pgBackRest server.
   */
  public static LiveCluster of(Repository repository) throws BackupException {
    return of(repository, status(repository));
  }

  /** Asks the local node for the cluster's status. */
  public static ClusterStatus status(Repository repository) throws BackupException {
    MemberHttp http = MemberHttp.of(repository.settings().node());
    return switch (http.status(DEADLINE).ask(http.own()).join()) {
      case Answer.Received<ClusterStatus> answer -> answer.document();
      case Answer.Missing<ClusterStatus> missing ->
          throw new BackupException(
              missing.isSlow()
                  ? "this member's node is too slow to answer: run the command again"
                  : "this member's node does not answer: start it first");
    };
  }

  /** Returns the primary, or fails if none accepts clients. */
  public static MemberRow primary(ClusterStatus status) throws BackupException {
    return status
        .servingPrimary()
        .orElseThrow(() -> new BackupException("no primary accepts clients: see regent status"));
  }

  /** Finds the primary in the given status. */
  public static LiveCluster of(Repository repository, ClusterStatus status) throws BackupException {
    BackupSettings settings = repository.settings();
    MemberRow primary = primary(status);
    if (primary.member().equals(settings.node().me().name().name())) {
      return onPrimary(repository);
    }
    if (settings.requiresPrimary()) {
      return new LiveCluster(repository, repository.pgBackRest(), List.of(), Optional.of(primary));
    }
    Answer<DatabaseHost> answer =
        MemberHttp.of(settings.node())
            .client("backup", DEADLINE, DatabaseHost.class)
            .ask(primary.managementAddress().orElse(""))
            .join();
    if (answer instanceof Answer.Received<DatabaseHost>(String text, DatabaseHost host)
        && host.backupPort() > 0
        && settings.repository().isPresent()) {
      return new LiveCluster(
          repository,
          repository.pgBackRest().connectingTo(host.backupPort()),
          new PgBackRestOptions(settings).ofRemoteDatabase(primary.host(), host),
          Optional.empty());
    }
    throw new BackupException(
        ("the primary %s runs no pgBackRest server, which requires regent.backup.repository and"
                + " TLS: run this command on %s")
            .formatted(primary.member(), primary.member()));
  }

  /** Creates an instance for a member that is known to be the primary. */
  public static LiveCluster onPrimary(Repository repository) {
    return new LiveCluster(repository, repository.pgBackRest(), List.of(), Optional.empty());
  }

  /** Returns the member whose files a backup reads. */
  public String source() {
    return delegate.map(MemberRow::member).orElse(repository.settings().node().me().name().name());
  }

  /**
   * Writes a restore point, switches to a new WAL segment and waits until the previous segment is
   * archived. The archive then covers all times up to this call.
   */
  public void archiveNow() throws IOException, InterruptedException {
    if (delegate.isPresent()) {
      var unused = askPrimary(new PrimaryTask(PrimaryTask.ARCHIVE, ""), line -> {});
    } else {
      pgBackRest.run(withPrimary("check", "--archive-timeout=60"));
    }
  }

  /**
   * Takes a backup from the files of {@link #source}, without expiring others. Cancels the backup
   * if it hangs.
   *
   * @param type {@code full}, {@code diff} or {@code incr}
   */
  public Backup backUp(String type, Consumer<String> progress)
      throws IOException, InterruptedException {
    if (delegate.isPresent()) {
      Optional<String> label = askPrimary(new PrimaryTask(type, ""), progress).backup();
      return repository.stanza().backups().stream()
          .filter(it -> label.equals(Optional.of(it.label())))
          .findFirst()
          .orElseThrow(
              () ->
                  new BackupException(
                      "the primary has taken a backup, but this member does not find it: check that all members have the same regent.backup settings"));
    }
    List<String> arguments =
        withPrimary(
            "backup",
            "--type=" + type,
            "--backup-standby=" + (primary.isEmpty() ? "n" : "y"),
            "--no-expire-auto");
    try {
      copy(arguments, "UTC", progress);
    } catch (BackupException e) {
      Optional<Duration> offset = LabelZone.offsetAfter(e);
      // After a promotion, pg_control names the old timeline until the next checkpoint. The failed
      // attempt has performed that checkpoint.
      if (offset.isEmpty() && !Kind.TIMELINE_MISMATCH.matches(e)) {
        throw e;
      }
      try (Scratch scratch = new Scratch(repository.settings().folder())) {
        copy(arguments, LabelZone.write(offset.orElse(Duration.ZERO), scratch.path), progress);
      }
    }
    Backup backup = repository.stanza().backups().getLast();
    // A time counts as restorable only if the archive has a WAL record with that time or a later
    // one. Wait until the backup's first restorable time has passed, and then archive a restore
    // point.
    awaitRestorable(backup);
    try {
      archiveNow();
    } catch (BackupException e) {
      progress.accept("The backup is complete, but newer WAL is not archived: " + e.getMessage());
    }
    return backup;
  }

  /**
   * Waits until the backup's first restorable time, which is at most a second away. The backup then
   * covers every later time.
   */
  public static void awaitRestorable(Backup backup) throws InterruptedException {
    Duration left = Duration.between(Instant.now(), backup.stop());
    if (left.isPositive() && left.toSeconds() <= 1) {
      Deadline.pause(left);
    }
  }

  private PrimaryTask.State askPrimary(PrimaryTask task, Consumer<String> progress)
      throws BackupException, InterruptedException {
    return task.in(repository.settings())
        .runOn(
            delegate.orElseThrow(), MemberHttp.ofOperator(repository.settings().node()), progress);
  }

  private void copy(List<String> arguments, String zone, Consumer<String> progress)
      throws IOException, InterruptedException {
    Progress files = new Progress(progress);
    Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    try {
      pgBackRest
          .with("TZ", zone)
          .copy(
              arguments,
              percent -> files.report("Copied %d %% of the files.".formatted(percent)),
              () -> {});
    } catch (BackupException e) {
      throw Kind.STALLED.matches(e)
          ? new BackupException(
              "%s (it started on %s at %s)"
                  .formatted(e.getMessage(), source(), Formats.time(start)),
              e)
          : e;
    }
  }

  private List<String> withPrimary(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(primary);
    return all;
  }
}
