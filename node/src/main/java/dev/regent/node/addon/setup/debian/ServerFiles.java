package dev.regent.node.addon.setup.debian;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Copies the configuration of a running server into its data directory, because a clone copies only
 * that directory. Files outside that directory stay unchanged.
 */
public record ServerFiles(Host host, LocalServer cluster) {
  private static final String HEADER = "# Copied by regent setup from ";
  private static final String MAIN = "postgresql.conf";
  private static final List<String> COPIES = List.of(MAIN, "pg_hba.conf", "pg_ident.conf");

  private static final String PLACES =
      "('config_file', 'data_directory', 'external_pid_file', 'hba_file', 'ident_file')";

  /**
   * Reads pg_file_settings, in which PostgreSQL has already resolved all include directives. It
   * omits postgresql.auto.conf, because that file stays in the data directory.
   */
  private static final String FILE_SETTINGS =
      """
      select sourcefile, name, setting from pg_file_settings
      where name is not null and lower(name) not in %s and sourcefile !~ '/postgresql.auto.conf$'
      order by seqno"""
          .formatted(PLACES);

  private static final String FILE_ERRORS =
      """
      select concat_ws(':', sourcefile, sourceline) as place, error
      from pg_file_settings where name is null""";

  /**
   * Selects the values that the server has loaded. It omits those that this session overrides, and
   * those of extensions, whose units {@code postgres -C} does not know. It also omits a standby's
   * limits, which Patroni raises on the command line to follow the primary, as Regent does.
   */
  private static final String LOADED =
      """
      select name, coalesce(reset_val, '') as value from pg_settings
      where (source in ('configuration file', 'command line')
          or lower(name) in (select lower(name) from pg_file_settings))
        and source in ('default', 'environment variable', 'configuration file', 'command line')
        and name !~ '[.]' and name not in %s
        and not (pg_is_in_recovery() and source = 'command line' and name in ('%s'))
      order by name"""
          .formatted(PLACES, String.join("', '", ControlFile.LIMITS));

  /** Matches the settings for which PostgreSQL replaces 0 or -1 with a computed size. */
  private static final Pattern COMPUTED =
      Pattern.compile("wal_buffers=-1|\\w+_buffers=0|io_max_concurrency=-1");

  /** Matches a directive or a name list in {@code pg_hba.conf} that refers to another file. */
  private static final Pattern OTHER_FILE =
      Pattern.compile("(?m)^\\h*(include\\w*\\h.*|[^#\n]*[\\h,]@.*)");

  /** Writes the copies. The server keeps running, and does not read them. */
  public void copy() throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    for (JsonNode error : postgres.query(cluster, FILE_ERRORS)) {
      throw new SetupException(
          "%s: %s: correct that file, then run this command again",
          error.path("place").asText(), error.path("error").asText());
    }
    write(MAIN, setting("config_file"), flattened());
    copyRules("pg_hba.conf", setting("hba_file"));
    copyRules("pg_ident.conf", setting("ident_file"));
  }

  private String flattened() throws IOException {
    StringBuilder text = new StringBuilder();
    String source = "";
    for (JsonNode row : new PostgresUser(host).query(cluster, FILE_SETTINGS)) {
      if (!row.path("sourcefile").asText().equals(source)) {
        source = row.path("sourcefile").asText();
        text.append("\n# ").append(source).append('\n');
      }
      text.append(
          "%s = %s\n".formatted(row.path("name").asText(), quoted(row.path("setting").asText())));
    }
    return text.toString();
  }

  private void copyRules(String name, String source) throws IOException {
    String rules = new PostgresUser(host).read(Path.of(source)).orElse("");
    var reference = OTHER_FILE.matcher(rules);
    if (reference.find()) {
      throw new SetupException(
          "the line '%s' of %s refers to another file, which the other members would not have:"
              + " replace it with that file's contents, then run this command again",
          reference.group(1).strip(), source);
    }
    write(name, source, rules);
  }

  private void write(String name, String source, String text) throws IOException {
    Path target = cluster.data().resolve(name);
    PostgresUser postgres = new PostgresUser(host);
    if (!postgres.run("test", source, "-ef", target).succeeded()) {
      postgres.write(target, HEADER + source + "\n" + text);
    }
  }

  /**
   * Compares the settings of the running server with those that it would have after a start with
   * the copies. They differ if a file was edited and never loaded, or if the command line overrides
   * a file.
   */
  public List<String> changedSettings() throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    List<String> changes = new ArrayList<>();
    for (JsonNode row : postgres.query(cluster, LOADED)) {
      String name = row.path("name").asText();
      String before = row.path("value").asText();
      String after =
          postgres
              .run(cluster.program(host, "postgres"), "-D", cluster.data(), "-C", name)
              .orFail()
              .bytes()
              .replaceFirst("\n\\z", "");
      if (!after.equals(before) && !COMPUTED.matcher(name + "=" + after).matches()) {
        changes.add(
            ("%s would change from '%s' to '%s', because the running server does not use the"
                    + " value in its configuration files: correct the files, or restart the server")
                .formatted(name, before, after));
      }
    }
    return changes;
  }

  /** Removes the files that {@link #copy} has written to this data directory. */
  public static void removeCopies(Host host, Path data) throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    for (String name : COPIES) {
      if (postgres.read(data.resolve(name)).orElse("").startsWith(HEADER)) {
        postgres.run("rm", data.resolve(name)).orFail();
      }
    }
  }

  private String setting(String name) throws IOException {
    return new PostgresUser(host).psql(cluster, "show " + name).orFail().text();
  }

  /** Returns a path as a string of {@code postgresql.conf}, one character for each byte. */
  static String literal(Path path) {
    return quoted(
        new String(path.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1));
  }

  private static String quoted(String value) {
    return Quoted.escapedLiteral(value).replace("\n", "\\n");
  }
}
