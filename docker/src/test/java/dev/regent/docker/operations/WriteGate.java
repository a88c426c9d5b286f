package dev.regent.docker.operations;

import dev.regent.docker.Client;
import java.util.Optional;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Writes the rows of the ledger, and holds the writes back while a query compares the data. */
final class WriteGate {
  private final ReadWriteLock lock = new ReentrantReadWriteLock(true);
  private final Ledger ledger;
  private final String otherChanges;

  /**
   * Creates an open gate.
   *
   * @param otherChanges further WITH queries of each insert, beginning with a comma; may be empty
   */
  WriteGate(Ledger ledger, String otherChanges) {
    this.ledger = ledger;
    this.otherChanges = otherChanges;
  }

  /**
   * Inserts a row if the client is connected to a primary.
   *
   * @param onAcknowledged receives the row's id and the server, before any query between writes
   */
  <T> Optional<T> write(Client client, BiFunction<Integer, Ledger.Server, T> onAcknowledged) {
    if (!client.answer("select pg_is_in_recovery()").equals(Optional.of("f"))) {
      return Optional.empty();
    }
    lock.readLock().lock();
    try {
      int id = ledger.begin();
      Optional<Ledger.Server> server =
          client
              .answer(insert(id))
              .map(answer -> answer.split(" "))
              .map(it -> new Ledger.Server(Long.parseLong(it[0]), Long.parseLong(it[1], 16)));
      server.ifPresent(it -> ledger.acknowledge(id, it));
      return server.map(it -> onAcknowledged.apply(id, it));
    } finally {
      lock.readLock().unlock();
    }
  }

  private String insert(int id) {
    return """
      with added as (insert into ledger values (%d))%s
      select system_identifier || ' ' || left(pg_walfile_name(pg_current_wal_lsn()), 8)
      from pg_control_system()"""
        .formatted(id, otherChanges);
  }

  /** Runs a query while no write is in progress. */
  <T> T betweenWrites(Supplier<T> query) {
    lock.writeLock().lock();
    try {
      return query.get();
    } finally {
      lock.writeLock().unlock();
    }
  }
}
