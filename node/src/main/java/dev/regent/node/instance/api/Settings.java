package dev.regent.node.instance.api;

import dev.regent.node.settings.PostgresSettings;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Tests and changes the settings of the server. See {@code Postgres} for the rules of all calls.
 */
public interface Settings {
  /**
   * Changes {@code synchronous_commit}, the client authentication rules and the operator's own
   * settings. The result lists the settings that the running server could not apply yet. If
   * PostgreSQL rejects a setting, the call changes nothing and fails with the name of that setting.
   */
  CompletionStage<List<PendingSetting>> configure(PostgresSettings settings);

  /**
   * Tests settings as {@link #configure} does before it changes anything, and fails with the reason
   * if they are rejected. The result is false if PostgreSQL could not take part in the test,
   * because this member has no data yet.
   */
  CompletionStage<Boolean> validate(PostgresSettings settings);

  /** Returns the configured settings that the running server does not use yet. */
  CompletionStage<List<PendingSetting>> pendingSettings();

  /**
   * Activates the configured {@code synchronous_commit} level {@code remote_write}. Call this after
   * every standby has completed {@code confirmFromMemory}. Until then, the level is {@code on}.
   */
  CompletionStage<Void> relyOnMemory();

  /** Returns why the running server would not start again with its files and settings, if so. */
  CompletionStage<Optional<String>> startObstacle();
}
