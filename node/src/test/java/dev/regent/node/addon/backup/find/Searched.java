package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.catalog.CurrentHistory;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.restore.Dump;
import dev.regent.protocol.values.Lsn;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Searches and restores the whole current history of a repository. */
record Searched(Repository repository, CurrentHistory history) {
  Searched(Repository repository) throws Exception {
    this(repository, repository.catalog().currentHistory());
  }

  List<Event> events() throws Exception {
    return events(new EventFilter(Optional.empty(), Optional.empty(), 1000));
  }

  List<Event> events(String table) throws Exception {
    return events(new EventFilter(Optional.empty(), Optional.of(table), 1000));
  }

  List<Event> events(EventFilter filter) throws Exception {
    return new WalSearch(repository, history, line -> {}).run(history.ranges(), filter).events();
  }

  TargetLookup lookup() {
    return new TargetLookup(repository, history.ranges(), line -> {});
  }

  /** Restores a database to a position, and returns the rows that consist of one number. */
  List<String> numbers(Lsn position, String database) throws Exception {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    new Dump(database, List.of()).write(repository, history.plan(position), dump, line -> {});
    return dump.toString(StandardCharsets.UTF_8).lines().filter(it -> it.matches("\\d+")).toList();
  }
}
