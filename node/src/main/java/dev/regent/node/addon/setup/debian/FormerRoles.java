package dev.regent.node.addon.setup.debian;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.postgres.config.HostAuthentication;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Remembers which of Regent's roles an adopted database already had, and their passwords. The file
 * is in the data directory, so that every clone has it.
 */
public record FormerRoles(Host host, Path data) {
  private static final String FILE = "regent.former-roles.sql";

  private static final String STATEMENTS =
      """
      select format('alter role %I password %L;', rolname, rolpassword) from pg_authid
      where rolname in ('postgres', 'app', 'regent', 'replicator', 'rewind') order by rolname""";

  public void save(LocalServer server) throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    postgres.write(data.resolve(FILE), postgres.psql(server, STATEMENTS).orFail().bytes());
  }

  /** Removes the file from a database that has not been adopted after all. */
  public void forget() throws IOException {
    new PostgresUser(host).run("rm", "-f", data.resolve(FILE));
  }

  /** Tells the operator of a former member how to remove what Regent has added to the database. */
  public void explainCleanup(Path secrets) throws IOException {
    String saved = new PostgresUser(host).read(data.resolve(FILE)).orElse("");
    List<String> added =
        Stream.of("regent", "replicator", "rewind")
            .filter(role -> !saved.contains("alter role %s ".formatted(role)))
            .toList();
    String roles = String.join(", ", added);
    host.say(
        """
        The database keeps what Regent has added. To remove that, run as postgres once the server accepts writes:
          alter database %1$s is_template false;
          drop database %1$s;""",
        HostAuthentication.MEMBERS_DATABASE);
    if (!added.isEmpty()) {
      host.say(
          "  reassign owned by %1$s to postgres;\n  drop owned by %1$s;\n  drop role %1$s;", roles);
    }
    host.say("  drop role if exists %s;", HostAuthentication.POOLER);
    host.say(
        "The roles postgres, app, replicator and rewind keep the passwords in %s.%s",
        secrets,
        saved.isEmpty()
            ? " Do not drop a role that existed before Regent."
            : " To restore those from before Regent, run psql -f " + data.resolve(FILE));
  }
}
