package dev.regent.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.process.TemporaryServer;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.protocol.FreePorts;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every difference between a new primary and a plain initdb server must be in the manual. */
@NeedsPostgres
@Area("postgres")
class PlainServerIT {
  private static final Path PAGE = Path.of("..", "docs", "reference", "differences.md");

  /**
   * Each row is a fact about a server: the names that one table row of the page must contain, and a
   * value. Settings that describe where a server is, or that PostgreSQL computes, are left out.
   */
  private static final String FACTS =
      """
      select array[name], current_setting(name) from pg_settings where name not in (
          'data_directory', 'config_file', 'hba_file', 'ident_file', 'port', 'num_os_semaphores',
          'shared_memory_size', 'shared_memory_size_in_huge_pages')
      union all select array[rolname::text], concat(rolsuper, rolcanlogin, rolreplication, rolcreatedb,
          rolcreaterole, rolbypassrls, rolconnlimit) from pg_roles
      union all select array[member::regrole::text, roleid::regrole::text], '' from pg_auth_members
      union all select array[setrole::regrole::text, split_part(each, '=', 1)], each
          from pg_db_role_setting, unnest(setconfig) each
      union all select array[datname::text], concat(datdba::regrole, datacl, datistemplate, datallowconn)
          from pg_database
      union all select array[nspname::text], concat(nspowner::regrole, nspacl) from pg_namespace
      union all select array[proname::text], proacl::text from pg_proc where proacl is not null
      union all select array[extname::text], extversion from pg_extension
      union all select array[regexp_replace(slot_name, '^regent_.*', 'regent_MEMBER')], slot_type
          from pg_replication_slots""";

  private record Fact(List<String> names, String value) {}

  @Test
  void theManualListsEveryDifferenceFromPlainPostgres(@TempDir Path folder) throws Exception {
    try (TestMember one = TestMember.member("one", folder, Map.of()).asFirstPrimary()) {
      one.ask("maintenance", one.postgres.runMaintenance());
      Set<Fact> plain = factsOfPlainServer(one.settings.binaries(), folder);
      List<List<String>> differences = new ArrayList<>();
      try (Connection regent = one.session("postgres", "postgres", "superuser:it's \\secret")) {
        Set<Fact> ours = facts(regent);
        Stream.concat(ours.stream(), plain.stream())
            .filter(fact -> !ours.contains(fact) || !plain.contains(fact))
            .forEach(fact -> differences.add(fact.names()));
        withheldVariables(regent).forEach(name -> differences.add(List.of(name)));
      }
      hbaEntries(one.settings.dataDirectory()).forEach(entry -> differences.add(List.of(entry)));

      List<String> rows =
          Files.readAllLines(PAGE).stream().filter(it -> it.startsWith("|")).toList();
      assertThat(differences).contains(List.of("wal_log_hints"), List.of("regent", "pg_monitor"));
      assertThat(differences.stream().distinct().filter(names -> !isListed(names, rows)))
          .as("differences that %s does not list", PAGE)
          .isEmpty();
    }
  }

  private static boolean isListed(List<String> names, List<String> rows) {
    return rows.stream().anyMatch(row -> names.stream().allMatch(name -> mentions(row, name)));
  }

  /** Whether the row has the name as code, or a pattern for variables such as {@code REGENT_*}. */
  private static boolean mentions(String row, String name) {
    return row.contains('`' + name + '`')
        || Pattern.compile("`([A-Z_]+)\\*`")
            .matcher(row)
            .results()
            .anyMatch(prefix -> name.startsWith(prefix.group(1)));
  }

  private static Set<Fact> factsOfPlainServer(Path binaries, Path folder) throws Exception {
    Commands commands = new Commands(binaries);
    Path data = folder.resolve("plain");
    commands.run(
        Duration.ofMinutes(2),
        List.of(
            "initdb", "--pgdata=" + data, "--username=postgres", "--encoding=UTF8", "--no-sync"));
    String port = Integer.toString(FreePorts.choose());
    Map<String, String> reachable = Map.of("listen_addresses", "localhost", "port", port);
    TemporaryServer server = TemporaryServer.start(commands, data, folder, reachable);
    try (server;
        Connection connection =
            DriverManager.getConnection(
                "jdbc:postgresql://localhost:%s/postgres".formatted(port), "postgres", "")) {
      return facts(connection);
    }
  }

  private static Set<Fact> facts(Connection connection) throws SQLException {
    Set<Fact> facts = new HashSet<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(FACTS)) {
      while (rows.next()) {
        facts.add(
            new Fact(
                List.of((String[]) rows.getArray(1).getArray()),
                String.valueOf(rows.getString(2))));
      }
    }
    return facts;
  }

  /** The variables of this process that a command started by the server does not get. */
  private static Set<String> withheldVariables(Connection connection) throws SQLException {
    Set<String> names = new HashSet<>(System.getenv().keySet());
    // The shell that runs the command manages these itself.
    names.removeIf(name -> !name.matches("[A-Za-z]\\w*") || name.equals("OLDPWD"));
    try (Statement statement = connection.createStatement()) {
      statement.execute("create temporary table inherited (name text)");
      statement.execute("copy inherited from program 'env | grep -Eo \"^[A-Za-z0-9_]+\"'");
      try (ResultSet rows = statement.executeQuery("select name from inherited")) {
        while (rows.next()) {
          names.remove(rows.getString(1));
        }
      }
    }
    return names;
  }

  private static List<String> hbaEntries(Path data) throws Exception {
    return Files.readAllLines(data.resolve("pg_hba.conf")).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.replaceAll(" +", " "))
        .map(line -> line.startsWith("hostssl") ? line.replace("127.0.0.1/32", "MEMBER") : line)
        .toList();
  }
}
