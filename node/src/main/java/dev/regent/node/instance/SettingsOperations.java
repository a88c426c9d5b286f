package dev.regent.node.instance;

import dev.regent.node.instance.api.PendingSetting;
import dev.regent.node.instance.api.Settings;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.server.Reconfiguration;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.settings.PostgresSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Implements {@link Settings}. */
final class SettingsOperations implements Settings {
  private final Reconfiguration reconfiguration;
  private final ReplicationOperations replication;

  SettingsOperations(
      Installation files,
      Connections sql,
      ServerProcess process,
      ReplicationOperations replication) {
    this.replication = replication;
    // Stopping the server must not kill these programs, so they get an instance of their own.
    Commands untilDone = files.versions().commands();
    this.reconfiguration =
        new Reconfiguration(
            files.folder(),
            files.configuration(),
            untilDone,
            process.postmaster(),
            process.admission(),
            sql.sessions(),
            process.reload(),
            process.trial());
  }

  @Override
  public CompletionStage<List<PendingSetting>> configure(PostgresSettings next) {
    return Calls.call(
        "changing PostgreSQL's settings",
        Timeouts.SHORT,
        () -> {
          List<PendingSetting> pending = reconfiguration.to(next);
          replication.correctUpstream();
          return pending;
        });
  }

  @Override
  public CompletionStage<Boolean> validate(PostgresSettings next) {
    return Calls.call(
        "validating PostgreSQL's settings", Timeouts.SHORT, () -> reconfiguration.validate(next));
  }

  @Override
  public CompletionStage<List<PendingSetting>> pendingSettings() {
    return Calls.call("reading PostgreSQL's settings", Timeouts.SHORT, reconfiguration::pending);
  }

  @Override
  public CompletionStage<Void> relyOnMemory() {
    return Calls.run("setting synchronous_commit", Timeouts.SHORT, reconfiguration::relyOnMemory);
  }

  @Override
  public CompletionStage<Optional<String>> startObstacle() {
    return Calls.call(
        "testing a start of PostgreSQL", Timeouts.SHORT, reconfiguration::startObstacle);
  }
}
