package dev.regent.node.instance;

import dev.regent.node.postgres.catalog.Databases;
import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.programs.ServerSocketFolder;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Sessions;
import java.time.Duration;

/**
 * The ways in which a member connects to PostgreSQL.
 *
 * @param conninfo the connection strings for PostgreSQL's own programs
 * @param questions the session for queries from operators and dashboards
 * @param urgent the session for commands that clients may be waiting for, as in a failover. It
 *     stays open, so that they need no new login
 */
record Connections(
    ServerSocketFolder sockets,
    Conninfo conninfo,
    Sessions sessions,
    PersistentSession questions,
    PersistentSession maintenance,
    PersistentSession urgent,
    OwnTransactions ownTransactions) {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(2);

  static Connections of(Installation files) {
    ServerSocketFolder sockets = new ServerSocketFolder(files.data(), files.settings().port());
    Sessions sessions =
        new Sessions(
            files::settings, sockets.socket, () -> Databases.in(files.data()), files.secrets());
    return new Connections(
        sockets,
        new Conninfo(
            files.secrets(),
            files.settings().tls(),
            () -> files.settings().clients().certificate().isPresent(),
            () -> files.settings().timeouts()),
        sessions,
        new PersistentSession(sessions, QUERY_TIMEOUT),
        new PersistentSession(sessions, COMMAND_TIMEOUT),
        new PersistentSession(sessions, COMMAND_TIMEOUT),
        new OwnTransactions());
  }
}
