package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.machine.Pause;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs applications side by side through a switchover, a kill and a password change. */
final class ApplicationSuite implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ApplicationSuite.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /** An application has recovered after this many successful writes in a row. */
  private static final int WRITES = 2;

  private final TestCluster trial;
  private final Cluster cluster;
  private final List<ScriptedApplication> applications = new ArrayList<>();
  private final List<String> databases = new ArrayList<>();

  ApplicationSuite(TestCluster trial) {
    this.trial = trial;
    this.cluster = trial.cluster();
  }

  /** A step of the test. */
  interface Step {
    void run() throws Exception;
  }

  /** Adds one instance of the application for each address. */
  void add(Software software, Address... addresses) throws Exception {
    for (Address address : addresses) {
      applications.add(create(software, address));
    }
  }

  /** Returns the error of an application that must not work through this address. */
  String errorOf(Software software, Address address) throws Exception {
    try (ScriptedApplication application = create(software, address)) {
      String error = application.write().orElse("no error");
      LOG.info("{}: {}", application, error);
      return error;
    }
  }

  private ScriptedApplication create(Software software, Address address) throws Exception {
    ScriptedApplication application = new ScriptedApplication(software, address, cluster);
    List<String> own =
        software == Software.PG_DUMP
            ? List.of(application.database(), application.database() + "_copy")
            : List.of(application.database());
    databases.addAll(own);
    asSuperuser(own.stream().map("create database %s owner app"::formatted).toList());
    return application;
  }

  void asSuperuser(List<String> statements) throws SQLException {
    try (Client superuser = Client.superuser(trial.primary(), "postgres", cluster.passwordFile())) {
      for (String statement : statements) {
        superuser.run(statement);
      }
    }
  }

  /** Every application writes a few items, and none may get an error. */
  void worksWithoutErrors(String when) {
    List<CompletableFuture<Void>> writers =
        applications.stream()
            .map(
                it ->
                    CompletableFuture.runAsync(
                        () -> writeWithoutErrors(it, when), Thread::startVirtualThread))
            .toList();
    CompletableFuture.allOf(writers.toArray(CompletableFuture[]::new)).join();
  }

  private static void writeWithoutErrors(ScriptedApplication application, String when) {
    for (int i = 0; i < WRITES; i++) {
      assertThat(application.write()).as("error of %s, %s", application, when).isEmpty();
    }
    LOG.info("{}, {}: no errors", application, when);
  }

  void switchOver() throws Exception {
    writeDuring("switchover", () -> succeeds(new Operator(cluster, "arbiter").types("switchover")));
    trial.redundant();
  }

  void killPrimary() throws Exception {
    Status before = trial.redundant();
    Member primary = trial.primary();
    writeDuring(
        "kill",
        () -> {
          primary.kill();
          trial.await("another member serves", now -> now.servedAfter(before));
        });
    primary.start();
    trial.redundant();
  }

  /**
   * Changes the password of the role {@code app} as the manual describes, and restarts the
   * applications with it.
   *
   * @param beforePoolerKnows runs while the pooler still has the old password
   */
  void changePassword(Address pooler) throws Exception {
    Files.writeString(cluster.passwordFile(), UUID.randomUUID().toString());
    succeeds(new Operator(cluster, trial.primary().name()).types("passwords"));
    applications.forEach(ScriptedApplication::close);
    trial.await("the pooler accepts the new password", now -> canLogIn(pooler));
  }

  private boolean canLogIn(Address address) {
    try (Client client = Client.by(address.jdbc(), cluster.passwordFile())) {
      return client.text("select 1").equals("1");
    } catch (SQLException e) {
      return false;
    }
  }

  /** Checks that every application has all the items that it has acknowledged. */
  void hasLostNothing() {
    for (ScriptedApplication application : applications) {
      long deadline = System.nanoTime() + TIMEOUT.toNanos();
      while (!application.missing().isEmpty() && System.nanoTime() - deadline < 0) {
        Pause.of(PAUSE); // Debezium delivers changes asynchronously.
      }
      assertThat(application.missing()).as("items that %s has lost", application).isEmpty();
      LOG.info("{}: has all {} items", application, application.acknowledged());
    }
  }

  /**
   * Has every application write during the step and until it has recovered, and logs the errors.
   */
  private void writeDuring(String name, Step step) throws Exception {
    CompletableFuture<Void> end = new CompletableFuture<>();
    Function<ScriptedApplication, CompletableFuture<List<String>>> start =
        it -> CompletableFuture.supplyAsync(() -> write(it, end), Thread::startVirtualThread);
    List<CompletableFuture<List<String>>> writers = applications.stream().map(start).toList();
    try {
      step.run();
    } finally {
      end.complete(null);
    }
    for (int i = 0; i < writers.size(); i++) {
      List<String> errors = writers.get(i).join();
      LOG.info("{}, {}: {} errors {}", applications.get(i), name, errors.size(), errors);
    }
  }

  private static List<String> write(ScriptedApplication application, CompletableFuture<Void> end) {
    List<String> errors = new ArrayList<>();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (int successes = 0; successes < WRITES; Pause.of(PAUSE)) {
      assertThat(System.nanoTime() - deadline).as("%s fails: %s", application, errors).isNegative();
      boolean counts = end.isDone();
      Optional<String> error = application.write();
      error.ifPresent(errors::add);
      successes = error.isEmpty() && counts ? successes + 1 : 0;
    }
    return errors;
  }

  private static void succeeds(Outcome outcome) {
    assertThat(outcome.status()).as("%s", outcome).isZero();
  }

  /** Drops the applications' databases, so that other tests can use the cluster. */
  void dropDatabases() throws SQLException {
    close();
    asSuperuser(databases.stream().map("drop database %s (force)"::formatted).toList());
  }

  @Override
  public void close() {
    applications.forEach(ScriptedApplication::close);
  }
}
