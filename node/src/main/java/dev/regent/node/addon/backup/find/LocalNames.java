package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.postgres.catalog.Databases;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.ServerSocketFolder;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.settings.PostgresSettings;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reads names from this member's store and files. Those lag by a checkpoint, so the local server is
 * asked too, if it is running.
 */
final class LocalNames implements Names.Source {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** A name has the encoding of the database in which it was created, so it is read as bytes. */
  private static final String DATABASES =
      """
      select concat_ws(' ', 1262, oid, 0, 0, '-',
          encode(replace(datname, chr(92), repeat(chr(92), 2))::bytea, 'hex'))
        from pg_database limit %d""";

  private final NameStore store;
  private final Sessions sessions;
  private final String systemId;
  private boolean asksServer;

  LocalNames(BackupSettings settings, String systemId) throws InterruptedException {
    PostgresSettings postgres = settings.node().postgres();
    Path data = postgres.dataDirectory();
    this.store = new NameStore(settings);
    this.systemId = systemId;
    this.asksServer = ControlFile.belongsTo(data, systemId);
    this.sessions =
        new Sessions(
            postgres,
            new ServerSocketFolder(data, postgres.port()).socket,
            () -> Databases.in(data),
            new Secrets(postgres.secrets(), data));
  }

  @Override
  public void read(
      int database, Names names, Consumer<CatalogRow> past, Consumer<CatalogRow> current) {
    try {
      store.read(systemId, database, past);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    boolean isShared = database == NameStore.SHARED;
    Optional<String> name = isShared ? Optional.of("") : names.database(database);
    if (!asksServer || name.isEmpty()) {
      return;
    }
    try (Session session =
        isShared
            ? sessions.open(TIMEOUT)
            : new AllDatabases(sessions).openUnlessLocked(name.get(), TIMEOUT)) {
      // Another database may have taken the name of a dropped one.
      String oid = "select oid from pg_database where datname = current_database()";
      if (isShared || session.text(oid).equals(Integer.toUnsignedString(database))) {
        session.forEachRow(
            (isShared ? DATABASES : CatalogRow.QUERY).formatted(NameStore.MAX_ROWS),
            row -> CatalogRow.parse(row.getFirst()).ifPresent(current));
      }
    } catch (SQLException e) {
      // The server is not running, or this database is locked or rejects connections.
      asksServer &= !isShared;
    }
  }
}
