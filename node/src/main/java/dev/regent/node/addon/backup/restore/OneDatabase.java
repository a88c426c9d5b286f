package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.settings.syntax.Quoted;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Limits a restore to one database. pgBackRest creates the files of the others without content, so
 * that the WAL can be replayed.
 *
 * @param oid the OID that the database had at the time of the backup
 * @param options the options for {@code pgbackrest restore}
 * @param omittedBytes the size of the other databases, estimated from this member's own copy
 */
record OneDatabase(String name, String oid, List<String> options, long omittedBytes) {
  /** pgBackRest always restores these databases, and rejects them in {@code --db-include}. */
  private static final Set<String> BUILT_IN = Set.of("postgres", "template0", "template1");

  private static final long FIRST_USER_OID = 16_384;

  /**
   * Returns empty if there is nothing to omit, or if the backup has no database of this name. Such
   * a database may have been renamed or copied from any other.
   */
  static Optional<OneDatabase> of(Repository repository, Backup backup, String name)
      throws IOException, InterruptedException {
    Map<String, String> oids = repository.databases(backup);
    String oid = oids.get(name);
    List<String> optional =
        oids.entrySet().stream()
            .filter(it -> !BUILT_IN.contains(it.getKey()))
            .map(Map.Entry::getValue)
            .filter(it -> Long.parseLong(it) >= FIRST_USER_OID)
            .toList();
    // Regent's own database may be the only one from which the others can be listed.
    List<String> needed =
        Stream.of(name, HostAuthentication.MEMBERS_DATABASE)
            .flatMap(it -> Stream.ofNullable(oids.get(it)))
            .filter(optional::contains)
            .distinct()
            .toList();
    List<String> omitted = optional.stream().filter(it -> !needed.contains(it)).toList();
    if (oid == null || omitted.isEmpty()) {
      return Optional.empty();
    }
    Path base = repository.settings().node().postgres().dataDirectory().resolve("base");
    return Optional.of(
        new OneDatabase(
            name,
            oid,
            needed.isEmpty()
                ? omitted.stream().map("--db-exclude="::concat).toList()
                : needed.stream().map("--db-include="::concat).toList(),
            omitted.stream()
                .flatMap(it -> Stream.ofNullable(base.resolve(it).toFile().listFiles()))
                .flatMap(Stream::of)
                .mapToLong(File::length)
                .sum()));
  }

  /**
   * Whether the name belongs to another database in the restored copy, whose files may be empty.
   */
  boolean isReplaced(SideClient client) throws IOException, InterruptedException {
    String query =
        "select oid from pg_catalog.pg_database where datname = E%s and oid <> %s"
            .formatted(Quoted.escapedLiteral(name), oid);
    return !client.queryAnyDatabase(query).isEmpty();
  }
}
