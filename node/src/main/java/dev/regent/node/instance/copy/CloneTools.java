package dev.regent.node.instance.copy;

import dev.regent.node.instance.wal.WalStreams;
import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.directory.OperatorFiles;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;

/**
 * The programs and connections with which a data directory is cloned or rewound.
 *
 * @param limit the limit for the transfer rate of a clone, in MB per second; 0 for no limit
 */
public record CloneTools(
    InstalledVersions versions,
    Conninfo conninfo,
    Sessions sessions,
    WalStreams streams,
    MemberLogs logs,
    OperatorFiles operatorFiles,
    int limit) {
  /** Comparing files with the source proceeds at roughly this many MB per second. */
  private static final int COMPARISON_RATE = 100;

  private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);

  /** Whether transferring a file from this source takes longer than comparing it. */
  boolean isSlow(Upstream source) {
    return source.remote() || (limit > 0 && limit <= COMPARISON_RATE);
  }

  BaseBackup backup(Commands commands, boolean overSql) {
    return overSql
        ? new SqlBaseBackup(commands, conninfo, streams, limit)
        : new ProgramBaseBackup(commands, conninfo, streams, limit);
  }

  /** Whether the source does not answer a login, not even with an error. */
  public boolean isSilent(Upstream source) {
    try {
      sessions.replicator(source, LOGIN_TIMEOUT).close();
      return false;
    } catch (SQLException e) {
      return String.valueOf(e.getSQLState()).startsWith("08");
    } catch (IOException e) {
      return false;
    }
  }
}
