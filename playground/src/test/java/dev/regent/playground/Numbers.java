package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.testing.Await;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes consecutive numbers to a cluster, and remembers which were acknowledged. Unlike the
 * writer, it needs no JVM of its own, so one test can write to many clusters.
 */
final class Numbers {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int PROOF = 5;

  private final Cluster cluster;
  private final String url;
  private final List<String> acknowledged = new CopyOnWriteArrayList<>();
  private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);
  private volatile boolean over;
  private long longest;
  private long last;

  private Numbers(Cluster cluster) {
    this.cluster = cluster;
    this.url =
        "jdbc:postgresql://%s/app?targetServerType=primary&connectTimeout=1&loginTimeout=3&socketTimeout=30&hostRecheckSeconds=0"
            .formatted(
                cluster.dataMembers().stream()
                    .map(Member::postgresAddress)
                    .collect(Collectors.joining(",")));
  }

  /** Begins to write. */
  static Numbers write(Cluster cluster) {
    Numbers numbers = new Numbers(cluster);
    numbers.thread.start();
    return numbers;
  }

  private void run() {
    int number = 0;
    while (!over) {
      try (SqlSession client = SqlSession.by(url, cluster.passwordFile())) {
        client.run("create table if not exists numbers (number text)");
        while (!over) {
          // A write whose answer was lost may have committed, so its number is not reused.
          number++;
          client.run("insert into numbers values ('%d')".formatted(number));
          acknowledge(Integer.toString(number));
          Await.elapse(PAUSE);
        }
      } catch (SQLException e) {
        Await.elapse(PAUSE);
      }
    }
  }

  private void acknowledge(String number) {
    long now = System.nanoTime();
    longest = acknowledged.isEmpty() ? 0 : Math.max(longest, now - last);
    last = now;
    acknowledged.add(number);
  }

  /** Waits until more numbers are acknowledged. */
  void awaitWrites() {
    int enough = acknowledged.size() + PROOF;
    new Await()
        .until("writes in " + cluster.folder(), TIMEOUT, () -> acknowledged.size() >= enough);
  }

  /** Stops writing, without a check. */
  void stop() {
    over = true;
  }

  /**
   * Stops writing, checks that nothing was lost, and returns the longest outage in milliseconds.
   */
  long assertNothingLost() throws InterruptedException, SQLException {
    stop();
    thread.join();
    List<String> found = new ArrayList<>();
    try (SqlSession client = SqlSession.by(url, cluster.passwordFile())) {
      Stream.of(client.text("select string_agg(number, ',') from numbers").split(","))
          .forEach(found::add);
    }
    assertThat(found).doesNotHaveDuplicates().containsAll(acknowledged);
    return longest / 1_000_000;
  }
}
