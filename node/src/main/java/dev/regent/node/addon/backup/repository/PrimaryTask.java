package dev.regent.node.addon.backup.repository;

import dev.regent.node.cli.command.MemberHttp;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.MemberRow;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * A pgBackRest command that the primary's node runs for a standby. A standby needs this if the
 * repository is on an arbiter, because pgBackRest cannot use a remote primary and a remote
 * repository together.
 *
 * @param id identifies the task, so that a repeated request does not start it again
 * @param kind {@code full}, {@code diff} or {@code incr} for a backup, or {@link #ARCHIVE}
 * @param expires whether backups outside the recovery window are deleted after a backup
 */
public record PrimaryTask(String id, String kind, boolean expires) {
  /** The kind of task that archives the primary's newest WAL. */
  public static final String ARCHIVE = "archive";

  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /** How long the requests may time out, because the backup may overload the primary. */
  private static final Duration SILENCE = Duration.ofMinutes(2);

  /**
   * How far a task has come.
   *
   * @param progress the task's latest message
   * @param backup the label of the backup that the task has taken
   */
  public record State(
      boolean done, String progress, Optional<String> backup, Optional<String> error) {}

  public PrimaryTask(String kind, boolean expires) {
    this(UUID.randomUUID().toString(), kind, expires);
  }

  /** Starts the task on the primary, and waits until it has succeeded. */
  public State runOn(MemberRow primary, MemberHttp http, Consumer<String> progress)
      throws BackupException, InterruptedException {
    MemberClient<State> client =
        new MemberClient<>(
            address -> {
              HttpURLConnection request =
                  (HttpURLConnection)
                      http.open(
                          address,
                          "pgbackrest?id=%s&kind=%s&expires=%s".formatted(id, kind, expires));
              request.setRequestMethod("POST");
              return request;
            },
            DEADLINE,
            State.class);
    String reported = "";
    long answeredAt = System.nanoTime();
    while (true) {
      switch (client.ask(primary.managementAddress().orElse("")).join()) {
        case Answer.Received<State>(String text, State state) -> {
          answeredAt = System.nanoTime();
          if (!state.progress().equals(reported)) {
            reported = state.progress();
            progress.accept(reported);
          }
          if (state.error().isPresent()) {
            throw new BackupException(
                "on the primary %s: %s".formatted(primary.member(), state.error().get()));
          } else if (state.done()) {
            return state;
          }
        }
        case Answer.Missing<State> missing -> {
          if (!missing.isSlow() || System.nanoTime() - answeredAt > SILENCE.toNanos()) {
            throw new BackupException(
                "the request to the primary %s failed (%s): see regent status, or run this command on the primary"
                    .formatted(primary.member(), missing.reason()));
          }
        }
      }
      Thread.sleep(POLL_INTERVAL);
    }
  }
}
