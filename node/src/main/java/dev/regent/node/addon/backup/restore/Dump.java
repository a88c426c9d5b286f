package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.addon.backup.restore.Restore.Destination;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Dumps tables or a database as of an earlier time. The dump is taken from a backup that is
 * restored into a temporary directory.
 *
 * @param tables patterns for {@code pg_dump --table}; empty for the whole database
 */
public record Dump(String database, List<String> tables) {
  /** The first version whose {@code pg_dump} can include the partitions of a table. */
  private static final int WITH_CHILDREN = 16;

  /**
   * Restores a temporary copy according to the plan, and dumps it as SQL. Uses the {@code pg_dump}
   * of the backup's major version.
   */
  public Restored write(
      Repository repository, RestorePlan plan, OutputStream out, Consumer<String> progress)
      throws IOException, InterruptedException {
    Optional<OneDatabase> only = OneDatabase.of(repository, plan.backup(), database);
    try {
      Optional<Restored> restored = write(repository, plan, only, out, progress);
      if (restored.isPresent()) {
        return restored.get();
      }
      progress.accept(
          "Another database had this name in the backup, so all databases are restored.");
    } catch (BackupException e) {
      if (only.isEmpty() || !Kind.INVALID_PAGES.matches(e)) {
        throw e;
      }
      // This happens with full_page_writes off.
      progress.accept(
          "The WAL cannot be replayed without the other databases, so they are restored too.");
    }
    return write(repository, plan, Optional.empty(), out, progress).orElseThrow();
  }

  /** Returns empty, and writes nothing, if the restore has omitted the database. */
  private Optional<Restored> write(
      Repository repository,
      RestorePlan plan,
      Optional<OneDatabase> only,
      OutputStream out,
      Consumer<String> progress)
      throws IOException, InterruptedException {
    Restore restore = new Restore(repository, progress, only);
    try (Scratch scratch = new Scratch(repository.settings().folder())) {
      Restored restored = restore.run(plan, Destination.in(scratch.path));
      try (SideServer server =
          SideServer.startWithoutPreparedTransactions(
              restore.binaries(plan.backup()), restored.directory())) {
        server.awaitReady(() -> {});
        SideClient client = server.client();
        if (only.isPresent() && only.get().isReplaced(client)) {
          return Optional.empty();
        }
        for (UnusableDatabase unusable : restored.unusableDatabases()) {
          if (unusable.name().equals(database)) {
            throw new BackupException(unusable.describe());
          }
        }
        copy(client, plan.backup().system().major(), out);
      }
      return Optional.of(restored);
    }
  }

  private void copy(SideClient client, int major, OutputStream out)
      throws IOException, InterruptedException {
    // Pass the name inside a connection string. pg_dump would treat a bare name that contains "="
    // as a connection string, which could select another server.
    List<String> arguments =
        new ArrayList<>(
            List.of("--dbname=dbname=" + Quoted.withBackslashes(database), "--strict-names"));
    for (String table : tables) {
      if (major >= WITH_CHILDREN) {
        arguments.add("--table-and-children=" + table);
      } else {
        arguments.add("--table=" + table);
        partitions(client, arguments.getFirst(), table)
            .forEach(it -> arguments.add("--table=" + it));
      }
    }
    CompletableFuture<String> failure = new CompletableFuture<>();
    BackupException dumpFailure = null;
    try {
      client.run(
          "pg_dump",
          arguments,
          in -> {
            try {
              in.transferTo(out);
              out.flush();
              failure.complete("");
            } catch (IOException e) {
              failure.complete(String.valueOf(e.getMessage()));
            }
          });
    } catch (BackupException e) {
      dumpFailure = e;
    }
    // Wait until all output is written. If the reader is slow, that can be long after pg_dump has
    // exited.
    if (!failure.join().isEmpty()) {
      throw new BackupException(
          "the dump is incomplete, because writing it failed: " + failure.join());
    } else if (dumpFailure != null) {
      throw dumpFailure;
    }
  }

  /**
   * Lists the partitions of all tables that match a pattern. Without them, the dump of a
   * partitioned table would have no rows. The pattern is resolved by psql, which has the same rules
   * as pg_dump.
   */
  private static List<String> partitions(SideClient client, String database, String pattern)
      throws IOException, InterruptedException {
    List<String> partitions = new ArrayList<>();
    for (String row :
        client.psql(database, "-F\t", "-XAtc", "\\dPt " + Quoted.escapedLiteral(pattern))) {
      String[] fields = row.split("\t", -1);
      String query =
          ("select relid from pg_partition_tree(format('%%I.%%I', E%s, E%s)::regclass)"
                  + " where level > 0")
              .formatted(Quoted.escapedLiteral(fields[0]), Quoted.escapedLiteral(fields[1]));
      partitions.addAll(client.query(database, query));
    }
    return partitions;
  }
}
