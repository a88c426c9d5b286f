package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.api.ServerContext;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers which repository the cluster has used. The record is a setting of the role {@code
 * regent}, so a standby that has never seen the repository has the record too.
 */
final class RepositoryRecord {
  private static final Logger LOG = LoggerFactory.getLogger(RepositoryRecord.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Supplier<ServerContext> server;
  private final String setting;

  /** The setting's value at the last successful read; null before that. */
  private @Nullable String value;

  RepositoryRecord(Supplier<ServerContext> server, boolean isSecond) {
    this.setting = isSecond ? "regent.backup_second_repository" : "regent.backup_repository";
    this.server = server;
  }

  /** Reads the record again. Returns whether it is known, possibly from an earlier read. */
  boolean refresh() throws InterruptedException {
    String query =
        ("select max(split_part(each, '=', 2)) from pg_db_role_setting, unnest(setconfig) each"
                + " where pg_get_userbyid(setrole) = 'regent' and starts_with(each, '%s=')")
            .formatted(setting);
    try {
      value = server.get().maintenanceSession().ask(query, Session.Reader::text);
    } catch (SQLException | IOException e) {
      LOG.debug("cannot read {}", setting, e);
    }
    return value != null;
  }

  /**
   * Returns the label of the newest backup that the cluster has seen in this repository, or an
   * empty string if it has seen none. Returns empty if the cluster has not used the repository.
   */
  Optional<String> newestBackup(Repository repository) {
    String prefix = prefix(repository);
    return Optional.ofNullable(value)
        .filter(it -> it.startsWith(prefix))
        .map(it -> it.substring(prefix.length()));
  }

  /** Records that the cluster uses this stanza. Only the primary may call this. */
  void write(Repository repository, Stanza stanza) {
    String next =
        prefix(repository) + (stanza.backups().isEmpty() ? "" : stanza.backups().getLast().label());
    if (next.equals(value)) {
      return;
    }
    // A client's write would prevent the rollback of an upgrade, but one of the node's own does
    // not.
    try (Session session = server.get().sessions().open(TIMEOUT)) {
      String statement =
          "alter role regent set %s = '%s'".formatted(setting, next.replace("'", ""));
      server.get().ownTransactions().run(session, List.of(statement));
      value = next;
    } catch (SQLException | IOException e) {
      LOG.info(
          "recording the backup repository failed, and will be retried: {}", Failures.describe(e));
    }
  }

  private static String prefix(Repository repository) {
    return "%s %s "
        .formatted(
            URLEncoder.encode(repository.toString(), StandardCharsets.UTF_8).replace("%2F", "/"),
            repository.settings().stanza());
  }
}
