package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.wal.ArchiveStatus;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The repository watch of a member without a node. */
final class Watched {
  final BackupProblems problems = new BackupProblems();
  final RepositoryWatch watch;
  private final BackedUp on;

  Watched(BackedUp on) {
    this.on = on;
    this.watch =
        new RepositoryWatch(
            problems,
            on.member.settings.dataDirectory(),
            () -> Optional.of(on.member.postgres.context()),
            Optional.empty());
  }

  /** Returns the status of the primary of a cluster that has also had the given systems. */
  MemberStatus status(List<String> earlierSystems) throws Exception {
    ClusterState state = Statuses.CLUSTER_STATE;
    for (String system : earlierSystems) {
      state = state.withCurrentSystem(system);
    }
    String segment = on.member.superuserText("select pg_walfile_name(pg_current_wal_insert_lsn())");
    return MemberStatusBuilder.from(Statuses.primary(true))
        .timeline(Integer.parseInt(segment, 0, 8, 16))
        .clusterState(
            Optional.of(
                state.withCurrentSystem(
                    ControlFile.of(on.member.settings.dataDirectory()).systemId())))
        .build();
  }

  /**
   * Reads the repository as the regular poll does, and returns the backup problems in the status.
   */
  List<Finding> findings() throws Exception {
    MemberStatus status = status(List.of());
    var unused = watch.read(on.repository, status, false);
    return new BackupReport(watch, problems).describe(status, on.repository.settings()).findings();
  }

  List<ProblemCode> codes() throws Exception {
    return findings().stream().map(Finding::code).toList();
  }

  /** Completes this many WAL segments. */
  void fillSegments(int count) throws Exception {
    for (int i = 0; i < count; i++) {
      on.commit("select pg_create_restore_point('filler'), pg_switch_wal()");
    }
  }

  /** Waits until the condition holds, and wakes the archiver, which pauses after failures. */
  void awaitArchiver(Callable<Boolean> condition) throws Exception {
    new Await(Duration.ofMillis(200))
        .until(
            Duration.ofMinutes(3),
            () ->
                on.member.superuserText("select pg_reload_conf()").equals("t") && condition.call());
  }

  int waitingFiles() throws Exception {
    return new ArchiveStatus(on.member.settings.dataDirectory()).waiting().size();
  }
}
