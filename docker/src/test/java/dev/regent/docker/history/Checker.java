package dev.regent.docker.history;

import dev.regent.docker.history.Anomaly.Kind;
import dev.regent.docker.history.Dependencies.Reason;
import dev.regent.docker.history.Transaction.Access;
import dev.regent.docker.history.Transaction.Append;
import dev.regent.docker.history.Transaction.Outcome;
import dev.regent.docker.history.Transaction.Read;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks a history for strict serializability. A list only grows, so its longest read gives the
 * order of its appends, and every other read is a position in that order. An append that no read
 * returns has no known position, so a history should end with a read of every list.
 */
final class Checker {
  private record Observation(Transaction reader, List<Integer> values) {}

  private final Map<Append, Transaction> writers = new HashMap<>();
  private final Map<Integer, List<Observation>> observations = new TreeMap<>();
  private final Dependencies dependencies = new Dependencies();
  private final List<Anomaly> anomalies = new ArrayList<>();

  private Checker() {}

  static List<Anomaly> check(List<Transaction> history) {
    Checker checker = new Checker();
    history.forEach(checker::index);
    checker.observations.forEach(checker::checkList);
    history.stream().filter(Transaction::isCommitted).forEach(checker::checkCommitted);
    checker.addRealTimeOrder(history);
    checker.dependencies.findCycle().ifPresent(checker.anomalies::add);
    return List.copyOf(checker.anomalies);
  }

  /** SERIALIZABLE guarantees nothing about the reads of a transaction that does not commit. */
  private void index(Transaction transaction) {
    transaction.appends().forEach(append -> writers.put(append, transaction));
    if (transaction.isCommitted()) {
      transaction
          .reads()
          .forEach(
              read ->
                  observations
                      .computeIfAbsent(read.key(), key -> new ArrayList<>())
                      .add(new Observation(transaction, read.values())));
    }
  }

  private void checkList(int key, List<Observation> reads) {
    Observation longest = Collections.max(reads, Comparator.comparing(read -> read.values.size()));
    List<Integer> order = longest.values;
    checkValues(key, longest);
    for (int i = 1; i < order.size(); i++) {
      link(writer(key, order, i - 1), Reason.WW, writer(key, order, i));
    }
    for (Observation read : reads) {
      int length = read.values.size();
      if (read.values.equals(order.subList(0, length))) {
        link(writer(key, order, length - 1), Reason.WR, Optional.of(read.reader));
        link(Optional.of(read.reader), Reason.RW, writer(key, order, length));
      } else {
        checkValues(key, read);
        report(
            Kind.INCOMPATIBLE_ORDER, key, read, "but T" + longest.reader.id() + " read " + order);
      }
    }
  }

  private void checkValues(int key, Observation read) {
    if (Set.copyOf(read.values).size() < read.values.size()) {
      report(Kind.CORRUPT_READ, key, read, "which has a duplicate");
    }
    for (int value : read.values) {
      Transaction writer = writers.get(new Append(key, value));
      if (writer == null) {
        report(Kind.CORRUPT_READ, key, read, "but no transaction appended " + value);
      } else if (writer.outcome() == Outcome.ABORTED) {
        report(Kind.ABORTED_READ, key, read, "but the append of " + value + " was rolled back");
      }
    }
  }

  private void checkCommitted(Transaction transaction) {
    Map<Integer, List<Integer>> appended = new HashMap<>();
    for (Access access : transaction.accesses()) {
      List<Integer> own = appended.computeIfAbsent(access.key(), key -> new ArrayList<>());
      switch (access) {
        case Append append -> {
          own.add(append.value());
          checkNotLost(transaction, append);
        }
        case Read read -> checkOwnAppends(transaction, read, own);
      }
    }
  }

  private void checkNotLost(Transaction writer, Append append) {
    observations.getOrDefault(append.key(), List.of()).stream()
        .max(Comparator.comparing(read -> read.reader.began()))
        .filter(last -> last.reader.began() > writer.ended())
        .filter(last -> !last.values.contains(append.value()))
        .ifPresent(
            last ->
                report(
                    Kind.LOST_APPEND,
                    append.key(),
                    last,
                    "but T%d had committed %d".formatted(writer.id(), append.value())));
  }

  private void checkOwnAppends(Transaction reader, Read read, List<Integer> own) {
    List<Integer> values = read.values();
    int start = values.size() - own.size();
    boolean isCorrect =
        start >= 0
            && values.subList(start, values.size()).equals(own)
            && reader
                .appends()
                .noneMatch(append -> values.subList(0, start).contains(append.value()));
    if (!isCorrect) {
      report(
          Kind.OWN_APPENDS_MISREAD,
          read.key(),
          new Observation(reader, values),
          "after it had appended " + own);
    }
  }

  /**
   * Orders each transaction after those that were acknowledged before it began. Edges that follow
   * from others are left out, because their number would be quadratic.
   */
  private void addRealTimeOrder(List<Transaction> history) {
    Deque<Transaction> acknowledged =
        new ArrayDeque<>(
            history.stream()
                .filter(Transaction::isCommitted)
                .sorted(Comparator.comparing(Transaction::ended))
                .toList());
    List<Transaction> latest = new ArrayList<>();
    for (Transaction next :
        history.stream().sorted(Comparator.comparing(Transaction::began)).toList()) {
      while (!acknowledged.isEmpty() && acknowledged.getFirst().ended() < next.began()) {
        Transaction ended = acknowledged.removeFirst();
        latest.removeIf(earlier -> earlier.ended() < ended.began());
        latest.add(ended);
      }
      latest.forEach(earlier -> dependencies.add(earlier, Reason.REAL_TIME, next));
    }
  }

  private Optional<Transaction> writer(int key, List<Integer> order, int position) {
    return position < 0 || position >= order.size()
        ? Optional.empty()
        : Optional.ofNullable(writers.get(new Append(key, order.get(position))))
            .filter(writer -> writer.outcome() != Outcome.ABORTED);
  }

  private void link(Optional<Transaction> earlier, Reason reason, Optional<Transaction> later) {
    if (earlier.isPresent() && later.isPresent()) {
      dependencies.add(earlier.get(), reason, later.get());
    }
  }

  private void report(Kind kind, int key, Observation read, String problem) {
    anomalies.add(
        new Anomaly(
            kind,
            "T%d read list %d as %s, %s".formatted(read.reader.id(), key, read.values, problem)));
  }
}
