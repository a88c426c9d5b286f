package dev.regent.node.addon.backup.repository;

import dev.regent.node.postgres.programs.ServerSocketFolder;
import dev.regent.node.settings.PostgresSettings;

/**
 * What pgBackRest must know to reach a member's PostgreSQL. The paths may differ between machines,
 * so each member publishes its own.
 *
 * @param backupPort the port of the member's pgBackRest server; 0 if the server does not run
 */
public record DatabaseHost(
    String dataDirectory, String socketDirectory, int postgresPort, int backupPort) {

  /** Describes the local server. */
  public static DatabaseHost of(PostgresSettings postgres, int backupPort) {
    return new DatabaseHost(
        postgres.dataDirectory().toString(),
        new ServerSocketFolder(postgres.dataDirectory(), postgres.port()).folder.toString(),
        postgres.port(),
        backupPort);
  }
}
