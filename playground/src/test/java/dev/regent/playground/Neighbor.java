package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** An ordinary role that keeps logging in and committing through one address. */
final class Neighbor implements AutoCloseable {
  static final String SETUP =
      "create role shop login password 'shop-secret'; create table visit (); alter table visit owner to shop";

  private static final Duration PAUSE = Duration.ofMillis(500);

  private final Address address;
  private final AtomicLong commits = new AtomicLong();
  private final List<String> failures = new CopyOnWriteArrayList<>();
  private volatile boolean isClosed;

  Neighbor(Address address) {
    this.address = address;
    Thread.ofVirtual().start(this::work);
  }

  private void work() {
    while (!isClosed) {
      try (Connection connection =
              DriverManager.getConnection(address.jdbc(), "shop", "shop-secret");
          Statement statement = connection.createStatement()) {
        statement.execute("insert into visit default values");
        commits.incrementAndGet();
      } catch (SQLException e) {
        failures.add(e.getMessage());
      }
      Await.elapse(PAUSE);
    }
  }

  /** Waits for this many further commits, and fails if any attempt has failed. */
  void assertWorks(ProcessCluster cluster, int count) {
    long goal = commits.get() + count;
    cluster.await(address.name() + " commits", now -> commits.get() >= goal || !failures.isEmpty());
    assertThat(failures).as(address.name()).isEmpty();
  }

  /** Waits until it commits again after a change of the primary, and forgets the failures. */
  void recover(ProcessCluster cluster) {
    long goal = commits.get() + 2; // The first may have begun on the old primary.
    cluster.await(address.name() + " commits again", now -> commits.get() >= goal);
    failures.clear();
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
