package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.MemberRow;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * A pgBackRest command that the primary's node runs for another process. A standby needs this for
 * the commands that must hold the primary's lock. If the repository is on an arbiter, it also needs
 * this for backups, because pgBackRest cannot use a remote primary and a remote repository
 * together.
 *
 * @param id identifies the task, so that a repeated request does not start it again
 * @param kind one of {@link #KINDS}, with a prefix for the second repository. A primary that does
 *     not know the second repository therefore rejects the task
 * @param expires whether backups outside the recovery window are deleted after a backup
 * @param argument the test result that {@link #ANNOTATE} stores
 */
public record PrimaryTask(String id, String kind, boolean expires, String argument) {
  /** The kind of task that archives the primary's newest WAL. */
  public static final String ARCHIVE = "archive";

  /** The kind of task that deletes the backups outside the recovery window. */
  public static final String EXPIRE = "expire";

  /** The kind of task that stores the result of a restore test. */
  public static final String ANNOTATE = "annotate";

  /** The kind of task that makes the cluster accept a new repository. */
  public static final String INIT = "init";

  public static final List<String> KINDS =
      List.of("full", "diff", "incr", ARCHIVE, EXPIRE, ANNOTATE, INIT);

  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /**
   * How long a task is awaited while every request to the primary times out. A backup can overload
   * the primary, so a single timeout does not end the wait.
   */
  private static final Duration SILENCE = Duration.ofMinutes(2);

  /**
   * How far a task has come.
   *
   * @param progress the task's latest message
   * @param backup the label of the backup that the task has taken
   */
  public record State(
      boolean done, String progress, Optional<String> backup, Optional<String> error) {}

  public PrimaryTask(String kind, String argument) {
    this(UUID.randomUUID().toString(), kind, false, argument);
  }

  /** Returns the same task for the repository of these settings. */
  public PrimaryTask in(BackupSettings settings) {
    return settings.isSecond()
        ? new PrimaryTask(id, BackupSettings.SECOND + kind, expires, argument)
        : this;
  }

  public boolean isForSecond() {
    return kind.startsWith(BackupSettings.SECOND);
  }

  /** Returns the kind without the prefix of the second repository. */
  public String action() {
    return isForSecond() ? kind.substring(BackupSettings.SECOND.length()) : kind;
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
                          "pgbackrest?id=%s&kind=%s&expires=%s&argument=%s"
                              .formatted(
                                  id,
                                  kind,
                                  expires,
                                  URLEncoder.encode(argument, StandardCharsets.UTF_8)));
              request.setRequestMethod("POST");
              return request;
            },
            DEADLINE,
            State.class);
    AtomicReference<String> reported = new AtomicReference<>("");
    Deadline silence = Deadline.after(SILENCE);
    return NodeClient.<State, State, BackupException>follow(
            client,
            primary.managementAddress().orElse(""),
            Deadline.none(),
            POLL_INTERVAL,
            answer -> {
              switch (answer) {
                case Answer.Received<State>(String text, State state) -> {
                  silence.renew();
                  if (!state.progress().equals(reported.getAndSet(state.progress()))) {
                    progress.accept(state.progress());
                  }
                  if (state.error().isPresent()) {
                    throw BackupException.reported(
                        "on the primary %s: ".formatted(primary.member()), state.error().get());
                  } else if (state.done()) {
                    return Optional.of(state);
                  }
                }
                case Answer.Missing<State> missing -> {
                  if (!missing.isSlow() || silence.hasPassed()) {
                    throw new BackupException(
                        Kind.PRIMARY_UNANSWERED,
                        "the request to the primary %s failed (%s): see regent status, or run this command on the primary"
                            .formatted(primary.member(), missing.reason()));
                  }
                }
              }
              return Optional.empty();
            })
        .orElseThrow();
  }
}
