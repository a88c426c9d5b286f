package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.repository.BackupProgram;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.PgBackRest;
import dev.regent.node.network.tls.TestCertificates;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loses the connection that holds a backup's lock on the arbiter, with unacknowledged data. */
@NeedsPostgres
@Area("repositories")
class LostConnectionIT {
  /** Linux would retransmit for 15 minutes. */
  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"client", "server"})
  void theBackupFailsAndTheNextOneGetsTheLock(String victim) throws Exception {
    new TestCertificates(folder.resolve("certificates"))
        .issue(new MemberId("arbiter"), "127.0.0.3", Instant.now());
    List<Integer> ports = FreePorts.choose(2);
    BackupSettings arbiter =
        BackupSection.read(
            BackedUp.configuration(
                "third", folder, 5432, settings(ports.getLast()) + "member = arbiter"));
    Path lock = arbiter.stopFile().resolveSibling("regent-backup-1.lock");
    try (PgBackRestServer server = new PgBackRestServer(new BackupProblems());
        BackedUp one = new BackedUp("one", folder, settings(ports.getFirst()))) {
      server.update(arbiter, List.of("one"));
      Stores.awaitPort("127.0.0.3", server.port());
      // The creation of the stanza takes the same lock, so the lossy proxy starts afterwards.
      try (RunningProgram proxy = startProxy(ports, folder.resolve("absent"), victim)) {
        one.asFirstPrimary().archiveNow();
        assertThat(proxy.isRunning()).isTrue();
      }
      try (RunningProgram proxy = startProxy(ports, lock, victim)) {
        assertThatThrownBy(run(server, arbiter, one::backUp)::get)
            .cause()
            .isInstanceOfSatisfying(
                BackupException.class,
                it ->
                    assertThat(Kind.STALLED.matches(it))
                        .as("%s", it)
                        .isEqualTo(victim.equals("client")));
        if (victim.equals("server")) {
          assertThatThrownBy(one::backUp).hasMessageContaining("unable to acquire lock");
        }

        Backup next =
            run(
                    server,
                    arbiter,
                    () ->
                        PgBackRest.whenUnlocked(
                            () -> {},
                            () -> LiveCluster.onPrimary(one.repository).backUp("full", line -> {})))
                .get();
        assertThat(one.repository.stanza().backups()).containsExactly(next);
        assertThat(proxy.isRunning()).isTrue();
      }
    }
  }

  private String settings(int port) {
    return """
        backup { repository = "arbiter:%s/repository", port = %d }
        tls.folder = "%1$s/certificates/"${regent.member}
        management.host = 127.0.0.3
        """
        .formatted(folder, port);
  }

  private static RunningProgram startProxy(List<Integer> ports, Path lock, String victim)
      throws Exception {
    String script = Files.readString(Path.of("src/test/resources/backup/lossy-proxy.pl"));
    List<String> command =
        List.of(
            "perl",
            "-e",
            script,
            ports.getFirst().toString(),
            ports.getLast().toString(),
            lock.toString(),
            victim);
    RunningProgram running = BackupProgram.of(command, "TERM").start();
    Stores.awaitPort("127.0.0.3", ports.getFirst());
    return running;
  }

  /** Runs a backup to its end, while the arbiter supervises its server. */
  private static FutureTask<Backup> run(
      PgBackRestServer server, BackupSettings arbiter, Callable<Backup> backup) {
    FutureTask<Backup> task = new FutureTask<>(backup);
    Threads.platform("backup", task);
    try {
      new Await(Duration.ofSeconds(1))
          .until(
              TIMEOUT,
              () -> {
                server.update(arbiter, List.of("one"));
                return task.isDone();
              });
    } finally {
      task.cancel(true);
    }
    return task;
  }
}
