package dev.regent.node.instance.api;

import dev.regent.node.postgres.values.PostgresException;
import java.util.concurrent.CompletionStage;

/**
 * The PostgreSQL server of this member. Its parts execute requests and report their results.
 *
 * <p>No method blocks. Each call runs on another thread with its own deadline, and fails with a
 * {@link PostgresException} whose message is meant for an operator. All methods are idempotent.
 * Callers must not run two of them at the same time, except {@link Diagnostics#probe}, {@link
 * Replication#poll}, {@link Replication#peers}, {@link Server#admit} and {@link #runMaintenance}.
 */
public interface Postgres {
  Directory directory();

  Server server();

  Replication replication();

  Diagnostics diagnostics();

  Settings settings();

  /**
   * Runs one round of the periodic jobs, such as updating replication slots, repairing Regent's
   * roles and reloading a renewed certificate. A failed job does not prevent independent jobs from
   * running, and the result names each job that failed. Does nothing if no server is running.
   */
  CompletionStage<Void> runMaintenance();
}
