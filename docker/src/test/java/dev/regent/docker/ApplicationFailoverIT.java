package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.ComposeContainer;
import org.testcontainers.containers.ContainerState;
import org.testcontainers.containers.wait.strategy.Wait;

/**
 * Kills the primary while an application writes, and verifies every row. The manual presents this
 * class as an example: replace {@link Application} with your own.
 */
@OnContainers
@Order(Order.DEFAULT + 6) // It removes the cluster that the other classes share.
final class ApplicationFailoverIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** Only Regent's own test suite needs this, because its cluster uses the same ports. */
  @BeforeEach
  void removeSharedCluster(ContainerCluster shared) {
    shared.down();
  }

  @Test
  void everyAcknowledgedRowSurvivesAKillOfThePrimary() throws Exception {
    try (ComposeContainer regent =
        new ComposeContainer("regent-test-", new File("../docker-compose.yml"))
            .withPull(false)
            .withServices("pg-master", "pg-slave", "arbiter")
            // A standby is healthy once it is in sync, which a failover requires.
            .waitingFor("pg-slave", Wait.forHealthcheck().withStartupTimeout(TIMEOUT))) {
      regent.start();
      ContainerState primary = regent.getContainerByServiceName("pg-master").orElseThrow();
      DataSource database = connect(primary);
      Application application = new Application(database);

      try {
        application.start();
        application.awaitMoreRows(200);
        DockerClientFactory.instance().client().killContainerCmd(primary.getContainerId()).exec();
        application.awaitMoreRows(200);
      } finally {
        application.stop();
      }

      // A row whose commit was interrupted may exist or not. Every other row must exist once.
      List<Long> rows = select(database, "select id from orders");
      assertThat(application.interrupted).as("the application noticed the kill").isNotEmpty();
      rows.removeAll(application.interrupted);
      assertThat(rows).containsExactlyInAnyOrderElementsOf(application.acknowledged);
    }
  }

  /** The URL lists both data members, so the driver finds the new primary automatically. */
  private static DataSource connect(ContainerState member) throws Exception {
    String urls =
        member.execInContainer("regent", "url", "--json", "--hosts", "published").getStdout();
    PatientDataSource database = new PatientDataSource();
    database.setUrl(new ObjectMapper().readTree(urls).path("jdbc").asText());
    database.setUser("app");
    database.setPassword(
        member.execInContainer("cat", "/run/regent/secrets/app").getStdout().strip());
    return database;
  }

  private static List<Long> select(DataSource database, String query) throws SQLException {
    List<Long> values = new ArrayList<>();
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet result = statement.executeQuery(query)) {
      while (result.next()) {
        values.add(result.getLong(1));
      }
    }
    return values;
  }

  /** Inserts numbered rows, reconnects after an error, and remembers the outcome of each row. */
  private static final class Application {
    final Set<Long> acknowledged = ConcurrentHashMap.newKeySet();
    final Set<Long> interrupted = ConcurrentHashMap.newKeySet();

    private final DataSource database;
    private final Semaphore commits = new Semaphore(0);
    private final Thread thread = Thread.ofVirtual().unstarted(this::write);
    private volatile boolean isStopped;

    Application(DataSource database) {
      this.database = database;
    }

    void start() throws SQLException {
      try (Connection connection = database.getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute("create table orders (id bigint)");
      }
      thread.start();
    }

    private void write() {
      long id = 0;
      while (!isStopped) {
        try (Connection connection = database.getConnection();
            PreparedStatement insert =
                connection.prepareStatement("insert into orders values (?)")) {
          while (!isStopped) {
            insert.setLong(1, id);
            insert.executeUpdate();
            acknowledged.add(id++);
            commits.release();
          }
        } catch (SQLException e) {
          interrupted.add(id++);
        }
      }
    }

    void awaitMoreRows(int count) throws InterruptedException {
      commits.drainPermits();
      assertThat(commits.tryAcquire(count, TIMEOUT.toSeconds(), TimeUnit.SECONDS))
          .as("%d more rows are acknowledged", count)
          .isTrue();
    }

    void stop() throws InterruptedException {
      isStopped = true;
      thread.join();
    }
  }
}
