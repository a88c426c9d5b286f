package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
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

  private final ProcessCluster cluster;
  private final Cluster processes;
  private final List<ScriptedApplication> applications = new ArrayList<>();
  private final List<String> databases = new ArrayList<>();

  ApplicationSuite(ProcessCluster cluster) {
    this.cluster = cluster;
    this.processes = cluster.processes();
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
    ScriptedApplication application = new ScriptedApplication(software, address, processes);
    List<String> own =
        software == Software.PG_DUMP
            ? List.of(application.database(), application.database() + "_copy")
            : List.of(application.database());
    databases.addAll(own);
    asSuperuser(own.stream().map("create database %s owner app"::formatted).toList());
    return application;
  }

  void asSuperuser(List<String> statements) throws SQLException {
    try (SqlSession superuser =
        SqlSession.superuser(cluster.primary(), "postgres", processes.passwordFile())) {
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
    writeDuring(
        "switchover", () -> succeeds(new Operator(processes, "arbiter").exec("switchover")));
    cluster.awaitRedundant();
  }

  void killPrimary() throws Exception {
    Status before = cluster.awaitRedundant();
    Member primary = cluster.primary();
    writeDuring(
        "kill",
        () -> {
          primary.kill();
          cluster.await("another member serves", now -> now.servedAfter(before));
        });
    primary.start();
    cluster.awaitRedundant();
  }

  /**
   * Changes the password of the role {@code app} as the manual describes, and restarts the
   * applications with it.
   *
   * @param copies the pooler's password files, which only a replication role or a superuser needs
   */
  void changePassword(Address pooler, Path... copies) throws Exception {
    Files.writeString(processes.passwordFile(), UUID.randomUUID().toString());
    succeeds(new Operator(processes, cluster.primary().name()).exec("passwords"));
    for (Path copy : copies) {
      Files.write(copy, Files.readAllBytes(processes.passwordFile()));
    }
    applications.forEach(ScriptedApplication::close);
    cluster.await("the pooler accepts the new password", now -> canLogIn(pooler));
  }

  private boolean canLogIn(Address address) {
    try (SqlSession client = SqlSession.by(address.jdbc(), processes.passwordFile())) {
      return client.text("select 1").equals("1");
    } catch (SQLException e) {
      return false;
    }
  }

  /** Checks that every application has all the items that it has acknowledged. */
  void hasLostNothing() {
    for (ScriptedApplication application : applications) {
      // Debezium delivers changes asynchronously.
      new Await(PAUSE)
          .until(
              application + " lacks no item",
              TIMEOUT,
              application::missing,
              missing -> missing.isEmpty());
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
    for (int successes = 0; successes < WRITES; Await.elapse(PAUSE)) {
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
