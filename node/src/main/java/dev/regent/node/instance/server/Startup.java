package dev.regent.node.instance.server;

import dev.regent.node.disk.Durable;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.wal.RecoveryTarget;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.LastStart;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.programs.ServerSocketFolder;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.StartFailedException;
import dev.regent.node.postgres.values.SupersededException;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the server, always in recovery (S8) and without an upstream (S5). */
public record Startup(
    DataFolder folder,
    Configuration configuration,
    ServerSocketFolder sockets,
    Postmaster postmaster,
    PersistentSession orders,
    HbaClientAccess admission,
    ServerWatch server,
    SettingsTrial trial,
    LowerLimits lowerLimits) {
  private static final Logger LOG = LoggerFactory.getLogger(Startup.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final String WAITS_FOR_WAL =
      "select exists(select from pg_stat_activity where backend_type = 'startup'"
          + " and wait_event in ('RecoveryWalStream', 'RecoveryRetrieveRetryInterval',"
          + " 'RecoveryApplyDelay'))";

  /**
   * Starts the server, or waits for one that is already starting.
   *
   * @param ordered whether the start is still wanted; false once a stop has been requested
   */
  public Position run(BooleanSupplier ordered) throws Exception {
    if (postmaster.runs()) {
      return recover(); // This is a repeated call for a server that is already starting.
    }
    LastStart before = new LastStart(folder.data);
    PostgresSettings wanted = configuration.settings();
    Optional<PostgresSettings> others = before.fallbackFor(wanted);
    Position position =
        others.isPresent() ? startWithEither(wanted, others.get(), ordered) : start(ordered);
    try {
      before.remember(configuration.settings());
    } catch (IOException e) { // Not fatal, because the server runs.
      LOG.warn(
          "cannot record the settings of this start, so a later start cannot fall back to them", e);
    }
    return position;
  }

  /**
   * Starts the server with the configured settings. If the server does not start with them, starts
   * it with the settings of its last successful start.
   */
  private Position startWithEither(
      PostgresSettings wanted, PostgresSettings other, BooleanSupplier ordered) throws Exception {
    PostgresException failure;
    try {
      Optional<String> objection = objection(wanted);
      if (objection.isEmpty()) {
        return start(ordered);
      }
      failure = new PostgresException(objection.get());
    } catch (StartFailedException e) {
      failure = e;
    }
    configuration.use(other);
    try {
      Position position = start(ordered);
      configuration.setAside(String.valueOf(failure.getMessage()));
      LOG.warn(
          "PostgreSQL does not start with the configured postgres.settings, postgres.clients and"
              + " postgres.hba, so it runs with the values of its last start. Correct these"
              + " settings and run regent reload. The error was: {}",
          failure.getMessage());
      return position;
    } catch (PostgresException e) {
      // The old settings fail too, so the new settings are not the cause.
      configuration.use(wanted);
      failure.addSuppressed(e);
      throw failure;
    }
  }

  /**
   * Returns the reason why the server would not start with these settings. The result is empty if
   * the server would start, or if the validation itself cannot be run.
   */
  private Optional<String> objection(PostgresSettings settings) throws InterruptedException {
    try {
      return trial.hasAccepted(settings) ? Optional.empty() : trial.objection(settings);
    } catch (IOException | PostgresException e) {
      LOG.warn("cannot validate PostgreSQL's settings before the start: {}", Failures.describe(e));
      return Optional.empty();
    }
  }

  private Position start(BooleanSupplier ordered) throws Exception {
    DataDirectory.Present present = inspect(ordered);
    Path data = folder.data;
    Durable.delete(data.resolve("recovery.signal"));
    Durable.write(data.resolve("standby.signal"), "");
    Map<String, Integer> limits = ControlFile.of(data).limits();
    configuration.changeRuntime(
        data, old -> old.detached().withClients("").withReplayDelay(keptDelay(old)));
    RecoveryTarget.prepare(data);
    sockets.renew();
    List<Path> administrators = prepareSocketFolders();
    try {
      admission.start(
          () -> {
            configuration.noteSockets(Postmaster.socketDirectories(sockets.folder, administrators));
            int version = present.majorVersion();
            configuration.generate(
                data, version, limits, lowerLimits.applyToStart(version, limits));
            postmaster.start(ordered, sockets.folder, administrators);
          });
      Position position = recover();
      if (postmaster.acceptsConnections()) {
        admission.confirmStart();
      }
      return position;
    } catch (Exception e) {
      if (!ordered.getAsBoolean()) {
        // If this start was cancelled, a running server belongs to a later start.
        throw new SupersededException("the start");
      }
      postmaster.kill(); // After a failed start no server must be left running.
      throw e;
    }
  }

  /**
   * Inspects the data directory. A request to stop kills the programs that the inspection runs, so
   * a failure after such a request is reported as a cancelled start.
   */
  private DataDirectory.Present inspect(BooleanSupplier ordered) throws Exception {
    try {
      return new Inspection(folder).present();
    } catch (PostgresException e) {
      if (!ordered.getAsBoolean()) {
        throw new SupersededException("the start");
      }
      throw e;
    }
  }

  /**
   * Waits until all WAL is replayed, and fails if replay stops making progress. The end of replay
   * is detected in two ways: with a query, which is faster, and by watching the startup process,
   * which also works if no login is possible.
   */
  private Position recover() throws Exception {
    ProcessProgress progress = new ProcessProgress("WAL replay", server.replay(), TIMEOUT);
    CompletableFuture<Boolean> told = CompletableFuture.completedFuture(false);
    Deadline retry = Deadline.after(RETRY_INTERVAL);
    while (!server.waitsForWal()) {
      boolean isAnswered = told.isDone() && !told.isCompletedExceptionally();
      if (isAnswered && told.join()) {
        break;
      }
      if ((isAnswered || retry.hasPassed()) && postmaster.acceptsConnections()) {
        told = Calls.call("asking whether all WAL is replayed", ANSWER_TIMEOUT, this::waitsForWal);
        retry.renew();
      }
      await(progress);
    }
    // Missing WAL also keeps a server from accepting connections, so that is checked first.
    Position end = server.end();
    if (!postmaster.acceptsConnections() && !lowerLimits.areInUse()) {
      LOG.warn(
          "PostgreSQL has replayed its WAL, but accepts no connections yet, because a"
              + " transaction with more than 64 subtransactions was open. It can nevertheless"
              + " stream and be promoted");
    }
    return end;
  }

  private boolean waitsForWal() throws SQLException, IOException, InterruptedException {
    return orders.isTrue(WAITS_FOR_WAL);
  }

  private void await(ProcessProgress progress) throws InterruptedException {
    if (!postmaster.runs()) {
      throw new StartFailedException(postmaster.lastLog());
    }
    progress.require();
    Deadline.pause(POLL_INTERVAL);
  }

  /**
   * Returns the directories for the administrators' additional sockets. A directory in which
   * another server has a socket for the same port is left out, because PostgreSQL would not start.
   * A socket lock file left by a crash is deleted, because its process id may have been reused.
   */
  private List<Path> prepareSocketFolders() throws IOException {
    List<Path> free = new ArrayList<>();
    for (Path folder : configuration.socketFolders()) {
      Path lock = folder.resolve(".s.PGSQL." + configuration.port() + ".lock");
      if (Files.isRegularFile(lock)
          && Files.isReadable(lock)
          && !Processes.isServer(Files.readString(lock))) {
        Files.delete(lock);
      }
      if (Files.exists(lock)) {
        LOG.warn(
            "PostgreSQL creates no socket in {}, because another server has one for the "
                + "same port there",
            folder);
      } else {
        free.add(folder);
      }
    }
    return free;
  }

  /**
   * Returns the replay delay to keep across a restart. Without it, a delayed standby would replay
   * all its WAL as soon as it starts.
   */
  private String keptDelay(RuntimeSettings before) {
    Duration delay = configuration.settings().remote().delay();
    return before.replayDelay().isEmpty() || delay.isZero() ? "" : Long.toString(delay.toMillis());
  }
}
