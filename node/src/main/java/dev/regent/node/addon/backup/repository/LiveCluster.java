package dev.regent.node.addon.backup.repository;

import dev.regent.node.cli.command.MemberHttp;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Runs the pgBackRest commands that need the cluster's primary. On a standby, pgBackRest reaches
 * the primary through the primary's pgBackRest server. Every backup takes a lock on the primary, so
 * only one backup runs in the cluster at a time.
 */
public final class LiveCluster {
  private static final Duration DEADLINE = Duration.ofSeconds(10);

  private final Repository repository;
  private final boolean isPrimary;

  /**
   * The options that tell pgBackRest how to reach the primary; empty if this member is the primary.
   */
  private final List<String> primary;

  private LiveCluster(Repository repository, List<String> primary) {
    this.repository = repository;
    this.isPrimary = primary.isEmpty();
    this.primary = primary;
  }

  /**
   * Finds the primary by asking the local node. Fails if there is no primary, or if the primary is
   * another member that runs no pgBackRest server.
   */
  public static LiveCluster of(Repository repository) throws BackupException {
    MemberHttp http = MemberHttp.of(repository.settings().node());
    if (http.status(DEADLINE).ask(http.own()).join()
        instanceof Answer.Received<ClusterStatus> answer) {
      return of(repository, answer.document());
    }
    throw new BackupException("this member's node does not answer: start it first");
  }

  /** Finds the primary in the given status. */
  public static LiveCluster of(Repository repository, ClusterStatus status) throws BackupException {
    BackupSettings settings = repository.settings();
    MemberRow primary =
        status
            .servingPrimary()
            .orElseThrow(
                () -> new BackupException("no primary accepts clients: see regent status"));
    if (primary.member().equals(settings.node().me().name().name())) {
      return onPrimary(repository);
    }
    if (settings.isOnArbiter()) {
      throw new BackupException(
          "only the primary can write to a repository on the arbiter: run this command on "
              + primary.member());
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
          repository, new PgBackRestOptions(settings).ofRemoteDatabase(primary.host(), host));
    }
    throw new BackupException(
        ("the primary %s runs no pgBackRest server, which requires regent.backup.repository and"
                + " TLS: run this command on %s")
            .formatted(primary.member(), primary.member()));
  }

  /** Creates an instance for a member that is known to be the primary. */
  public static LiveCluster onPrimary(Repository repository) {
    return new LiveCluster(repository, List.of());
  }

  /**
   * Writes a restore point, switches to a new WAL segment and waits until the previous segment is
   * archived. The archive then covers all times up to this call.
   */
  public void archiveNow() throws IOException, InterruptedException {
    repository.pgBackRest().run(withPrimary("check", "--archive-timeout=60"));
  }

  /**
   * Takes a backup from this member's files.
   *
   * @param type {@code full}, {@code diff} or {@code incr}
   * @param expires whether backups outside the recovery window are deleted afterwards
   */
  public Backup backUp(String type, boolean expires, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<String> arguments =
        withPrimary(
            "backup",
            "--type=" + type,
            "--backup-standby=" + (isPrimary ? "n" : "y"),
            expires ? "--expire-auto" : "--no-expire-auto");
    try {
      copy(arguments, progress);
    } catch (BackupException e) {
      if (!PgBackRest.isTimelineMismatch(e)) {
        throw e;
      }
      // After a promotion, pg_control names the old timeline until the next checkpoint. The failed
      // attempt has performed that checkpoint.
      copy(arguments, progress);
    }
    Backup backup = repository.stanza().backups().getLast();
    // A time counts as restorable only if the archive has a WAL record with that time or a later
    // one. Wait until the backup's first restorable time has passed, and then archive a restore
    // point.
    Duration untilRestorable = Duration.between(Instant.now(), backup.restorableFrom());
    if (untilRestorable.isPositive() && untilRestorable.toSeconds() <= 1) {
      Thread.sleep(untilRestorable);
    }
    try {
      archiveNow();
    } catch (BackupException e) {
      progress.accept("The backup is complete, but newer WAL is not archived: " + e.getMessage());
    }
    return backup;
  }

  private void copy(List<String> arguments, Consumer<String> progress)
      throws IOException, InterruptedException {
    Progress files = new Progress(progress);
    repository
        .pgBackRest()
        .copy(
            arguments,
            percent -> files.report("Copied %d %% of the files.".formatted(percent)),
            () -> {});
  }

  private List<String> withPrimary(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(primary);
    return all;
  }
}
