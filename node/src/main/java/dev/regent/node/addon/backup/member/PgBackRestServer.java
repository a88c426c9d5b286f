package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.member.BackupProblems.Activity;
import dev.regent.node.addon.backup.repository.BackupProgram;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.DeadConnections;
import dev.regent.node.addon.backup.repository.PgBackRest;
import dev.regent.node.addon.backup.repository.PgBackRestNetwork;
import dev.regent.node.addon.backup.repository.PgBackRestOptions;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.disk.GeneratedFile;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Lines;
import dev.regent.node.runtime.Output;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@code pgbackrest server}, to which the data members connect. To take a backup, a standby
 * connects to the pgBackRest server of the primary. If the repository is on an arbiter, all data
 * members connect to the pgBackRest server of that arbiter, and run none themselves.
 */
final class PgBackRestServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PgBackRestServer.class);

  /** A server that is still running after this time is assumed to have opened its port. */
  private static final Duration STARTUP = Duration.ofMillis(500);

  private final BackupProblems problems;
  private final Backoff backoff = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(1));
  private final Deadline nextSessionCheck = Deadline.after(Duration.ofSeconds(15));
  private @Nullable RunningProgram process;

  /**
   * The program, the configuration and the certificates' modification times with which the server
   * was started. The server is restarted when any of them changes.
   */
  private List<Object> inputs = List.of();

  private volatile int port;
  private volatile String lastOutput = "";

  PgBackRestServer(BackupProblems problems) {
    this.problems = problems;
  }

  /** Returns the port on which the server listens; 0 if it does not run. */
  int port() {
    return port;
  }

  /**
   * Starts, restarts or stops the server as the settings require, and ends its dead sessions.
   *
   * @param clients the names of the members that may connect
   */
  void update(BackupSettings settings, List<String> clients)
      throws IOException, InterruptedException {
    if (!isNeeded(settings)) {
      close();
      problems.clear(Activity.SERVER);
      return;
    }
    Path tls = SpareCredentials.folderInUse(settings.node().tls());
    List<Object> wanted =
        List.of(
            settings.program(),
            sessionOptions(settings),
            new PgBackRestOptions(settings).ofServer(settings.port(), clients),
            Credentials.FILES.stream()
                .map(name -> tls.resolve(name).toFile().lastModified())
                .toList());
    if (!wanted.equals(inputs) || (backoff.mayTry() && (process == null || !process.isRunning()))) {
      close();
      inputs = wanted;
      start(settings, clients);
    }
    endDeadSessions();
  }

  /** A session whose client is gone would keep the lock of the backups or of the archive. */
  private void endDeadSessions() {
    RunningProgram server = process;
    if (server != null && port > 0 && nextSessionCheck.hasPassed()) {
      nextSessionCheck.renew();
      for (ProcessHandle session : DeadConnections.owners(server, port)) {
        LOG.warn("stopping the pgBackRest process {}, whose connection is lost", session.pid());
        session.destroy();
      }
    }
  }

  private static boolean isNeeded(BackupSettings settings) {
    Member me = settings.node().me();
    return settings.node().tls().enabled()
        && (me.role() == Member.Role.DATA
            ? settings.takesBackups() && !settings.isOnArbiter()
            : PgBackRestNetwork.holdsRepository(settings, me));
  }

  private void start(BackupSettings settings, List<String> clients)
      throws IOException, InterruptedException {
    int chosen = settings.port() > 0 ? settings.port() : freePort();
    Path file = Repository.makeFolder(settings).resolve(BackupSettings.SERVER_FILE);
    var unused =
        new GeneratedFile(file).replace(new PgBackRestOptions(settings).ofServer(chosen, clients));
    lastOutput = "";
    Output output = new Lines(line -> lastOutput = line.isBlank() ? lastOutput : line);
    // The server's child processes read the configuration again. The file is therefore named in an
    // environment variable, because a command-line option is not enough.
    Map<String, String> environment =
        Map.of("PGBACKREST_CONFIG", file.toString(), "PGOPTIONS", sessionOptions(settings));
    RunningProgram started =
        BackupProgram.of(List.of(settings.program(), "server"), "TERM")
            .with(environment)
            .output(output)
            .errors(output)
            .start();
    process = started;
    if (started.await(STARTUP)) {
      backoff.postpone();
      problems.report(
          Activity.SERVER,
          Finding.warning(
              ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE,
              "the pgBackRest server cannot start on port %d: %s"
                  .formatted(chosen, PgBackRest.oneLine(lastOutput)),
              "install pgbackrest, or free the port or change regent.backup.port"));
    } else {
      backoff.reset();
      problems.clear(Activity.SERVER);
      port = chosen;
    }
  }

  /** Keeps the settings for applications from affecting the sessions of a standby's backup. */
  private static String sessionOptions(BackupSettings settings) {
    return Sessions.overrides(settings.node().postgres().dataDirectory());
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }

  @Override
  public void close() throws IOException {
    port = 0;
    if (process != null) {
      process.close();
      process = null;
    }
  }
}
