package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.restore.Dump;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Await;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;

/** The second repository of a member without a node, with its watch and its relay. */
final class Relayed {
  final BackupProblems problems = new BackupProblems();
  final Repository repository;
  final WalRelay relay;
  final RepositoryWatch watch;
  volatile boolean isFirstAvailable = true;
  private final BackedUp on;
  private final MemberStatus status;

  /** Starts from scratch, like a node that has just started or was promoted. */
  Relayed(BackedUp on) throws Exception {
    this.on = on;
    this.status = new Watched(on).status(List.of());
    this.repository = Repository.ofNode(on.repository.settings().second().orElseThrow());
    this.relay =
        new WalRelay(
            problems,
            () -> status,
            () -> Optional.of(on.repository).filter(it -> isFirstAvailable));
    this.watch =
        new RepositoryWatch(
            problems,
            on.member.settings.dataDirectory(),
            () -> Optional.of(on.member.postgres.context()),
            Optional.of(relay));
  }

  /** Reads the repository, and returns the status with its problems. */
  MemberStatus read() throws Exception {
    var unused = watch.read(repository, status, true);
    return new SecondReport(watch, problems, relay).describe(status, repository.settings());
  }

  void runOnce() throws InterruptedException {
    relay.run(repository, watch.usableStanza());
  }

  /** Completes the current segment, and runs the relay until it has passed that segment. */
  void catchUp() throws Exception {
    Lsn end = Lsn.parse(on.member.superuserText("select pg_create_restore_point('end')"));
    on.commit("select pg_switch_wal()");
    var unused = read();
    runUntil(() -> relay.sentUntil().filter(it -> it.isAfter(end)).isPresent());
  }

  void runUntil(Callable<Boolean> condition) {
    new Await(Duration.ofMillis(100))
        .until(
            Duration.ofMinutes(2),
            () -> {
              runOnce();
              return condition.call();
            });
  }

  /** Takes a backup, which waits for the relay. */
  Backup backUp() throws Exception {
    assertThat(read().findings())
        .noneMatch(it -> it.code() == ProblemCode.SECOND_REPOSITORY_UNAVAILABLE);
    runOnce();
    FutureTask<Backup> backup =
        new FutureTask<>(() -> LiveCluster.onPrimary(repository).backUp("full", line -> {}));
    Threads.platform("backup", backup);
    runUntil(backup::isDone);
    return backup.get();
  }

  /** Restores the table {@code sale} as of this time, and returns its rows. */
  List<String> rows(Instant time) throws Exception {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    new Dump("app", List.of("sale"))
        .write(repository, repository.catalog().plan(time), dump, line -> {});
    return dump.toString(StandardCharsets.UTF_8)
        .lines()
        .filter(line -> line.matches("\\d+"))
        .toList();
  }
}
