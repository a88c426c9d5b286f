package dev.regent.node.instance.server;

import dev.regent.core.report.Change;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.text.PlainText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the clients' transactions that a switchover ends. */
public final class OpenTransactions {
  /** The key of the number of transactions in the history entry. */
  public static final String ENDED = "endedTransactions";

  private static final Logger LOG = LoggerFactory.getLogger(OpenTransactions.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Selects the oldest transactions, each with the number of all of them. */
  private static final String LONG_TRANSACTIONS =
      """
      select count(*) over (), format('process %s (%s in %s, open for %s s)', pid, usename, datname,
          round(greatest(0, extract(epoch from clock_timestamp() - xact_start)), 1))
        from pg_stat_activity
       where backend_type = 'client backend'
         and xact_start not between clock_timestamp() - interval '1 s' and clock_timestamp()
         and pid <> pg_backend_pid() and usename not in ('regent', 'replicator', 'rewind', 'regent_pooler')
       order by xact_start limit 5""";

  private final PersistentSession session;
  private final Consumer<Change> history;
  private volatile List<List<String>> noted = List.of();

  public OpenTransactions(PersistentSession session, Consumer<Change> history) {
    this.session = session;
    this.history = history;
  }

  /** Waits until no transaction is older than the second that poolers get anyway. */
  public void await(Duration limit, BooleanSupplier isWanted) throws Exception {
    boolean ended =
        Deadline.after(limit)
            .await(
                POLL_INTERVAL,
                () -> !isWanted.getAsBoolean() || session.rows(LONG_TRANSACTIONS).isEmpty());
    List<List<String>> open = ended ? List.of() : session.rows(LONG_TRANSACTIONS);
    if (!open.isEmpty()) {
      throw new PostgresException(
          "%s did not end within %d s: %s".formatted(count(open), limit.toSeconds(), list(open)));
    }
  }

  /** Notes the long transactions in advance, because the shutdown must not wait for a query. */
  public void note() {
    noted =
        Calls.call("listing open transactions", TIMEOUT, () -> session.rows(LONG_TRANSACTIONS))
            .exceptionally(failure -> List.of())
            .join();
  }

  /** Adds the noted transactions to the history, just before the shutdown ends them. */
  public void report() {
    List<List<String>> open = noted;
    noted = List.of();
    if (!open.isEmpty()) {
      String sentence = "the switchover ended %s: %s".formatted(count(open), list(open));
      LOG.info(sentence);
      history.accept(
          new Change(
              Change.Kind.SESSIONS,
              sentence,
              Map.of("state", "ended", ENDED, Long.valueOf(open.getFirst().getFirst()))));
    }
  }

  private static String count(List<List<String>> open) {
    String number = open.getFirst().getFirst();
    return number + (number.equals("1") ? " transaction" : " transactions");
  }

  private static String list(List<List<String>> open) {
    return PlainText.of(open.stream().map(List::getLast).collect(Collectors.joining(", ")), 1000);
  }
}
