package dev.regent.node.addon.pooler.polling;

import dev.regent.node.api.Check;
import dev.regent.node.runtime.BoundedMap;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainText;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * The doctor's check of the poolers that poll the primary. Each pooler tests its own logins on
 * request, as {@link DoctorReplies} describes. Poolers of earlier releases cannot run that test, so
 * the check skips them.
 */
public final class KnownPoolers implements Check {
  /** A pooler that has not polled for this long has been stopped. */
  private static final Duration MAX_SILENCE = Duration.ofSeconds(2);

  static final int MAX_POOLERS = 100;
  private static final int MAX_TEXT_LENGTH = 250;

  private final BooleanSupplier isPrimary;
  private final Duration timeout;
  private final BoundedMap<String, Poll> polls = new BoundedMap<>(MAX_POOLERS);

  /** The ID of the check that poolers are asked to run; empty if there is none. */
  private String request = "";

  /**
   * The query parameters of a pooler's last poll. They are untrusted, because the route needs no
   * authentication.
   */
  private record Poll(Map<String, String> query, Deadline silence) {
    String get(String name) {
      return PlainText.of(query.getOrDefault(name, ""), MAX_TEXT_LENGTH);
    }
  }

  /**
   * Creates the check.
   *
   * @param timeout how long to wait for the poolers' results
   */
  KnownPoolers(BooleanSupplier isPrimary, Duration timeout) {
    this.isPrimary = isPrimary;
    this.timeout = timeout;
  }

  /** Notes a pooler's poll, and returns the ID of the check that the pooler must run. */
  synchronized Optional<String> polled(String name, Map<String, String> query) {
    if (!query.containsKey("address")) {
      return Optional.empty();
    }
    polls.putLast(name, new Poll(query, Deadline.after(MAX_SILENCE)));
    notifyAll();
    return Optional.of(request).filter(id -> !id.isEmpty());
  }

  @Override
  public synchronized List<Finding> findings() throws InterruptedException {
    if (!isPrimary.getAsBoolean()) {
      return List.of();
    }
    String id = UUID.randomUUID().toString();
    request = id;
    try {
      Deadline.after(timeout)
          .awaitNotified(
              this, () -> running().stream().allMatch(poll -> poll.get("check").equals(id)));
    } finally {
      request = "";
    }
    return running().stream().flatMap(poll -> findings(poll, id).stream()).toList();
  }

  private List<Poll> running() {
    return polls.values().stream().filter(poll -> !poll.silence().hasPassed()).toList();
  }

  private List<Finding> findings(Poll poll, String id) {
    List<Finding> findings = new ArrayList<>();
    String pooler = "the pooler at " + poll.get("address");
    if (!poll.get("check").equals(id)) {
      findings.add(
          Finding.warning(
              ProblemCode.CHECK_FAILED,
              "%s did not finish its test logins within %d s"
                  .formatted(pooler, timeout.toSeconds()),
              "if this repeats, check the load and the log there"));
    } else if (!poll.get("problem").isEmpty()) {
      findings.add(
          Finding.warning(
              ProblemCode.POOLER_LOGIN_FAILED,
              "clients cannot get through %s: %s".formatted(pooler, poll.get("problem")),
              "check the pooler's password files, its authority.crt and its log, and make sure"
                  + " that regent.postgres.clients includes its address"));
    }
    if (!poll.get("unfiltered").isEmpty()) {
      findings.add(
          Finding.warning(
              ProblemCode.POOLER_FILTER_OFF,
              "%s does not reject statements that need a session, because its pgbouncer.ini has %s"
                  .formatted(pooler, poll.get("unfiltered")),
              "remove that setting, unless no client uses SET, LISTEN or session-level advisory locks"));
    }
    if (!poll.get("edit").isEmpty()) {
      findings.add(
          Finding.warning(
              ProblemCode.POSTGRESQL_CONF_EDITED,
              "%s: %s".formatted(pooler, poll.get("edit")),
              "move the change there, because the pooler replaces its generated files"));
    }
    PgBouncerVersion.find("PgBouncer " + poll.get("pgbouncer"))
        .flatMap(PgBouncerVersion::limitation)
        .ifPresent(
            limitation ->
                findings.add(
                    Finding.warning(
                        ProblemCode.POOLER_TOO_OLD,
                        "%s: %s".formatted(pooler, limitation),
                        PgBouncerVersion.REMEDY)));
    return findings;
  }
}
