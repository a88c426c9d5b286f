package dev.regent.node.instance.catalog;

import dev.regent.node.postgres.catalog.CatalogFile;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.syntax.Quoted;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds roles and databases whose {@code synchronous_commit} is weaker than the configured level.
 * PostgreSQL allows the setting for a role, for a database, and for a role in a database. All three
 * override the configuration files.
 */
public final class CommitLevels {
  /** The levels from weak to strong, each with all its spellings. */
  private static final List<List<String>> LEVELS =
      List.of(
          List.of("off", "false", "no", "0"),
          List.of("local"),
          List.of("remote_write"),
          List.of("on", "true", "yes", "1"),
          List.of("remote_apply"));

  private static final int ROLES = 1260;
  private static final int SETTINGS = 2964;

  /**
   * Finds the setting in the raw bytes of a row. The pattern lists the possible values instead of
   * matching any word, because the value has no terminator in the row, and the byte after it may
   * look like a letter.
   */
  private static final Pattern WRITTEN =
      Pattern.compile(
          "synchronous_commit=(%s)"
              .formatted(LEVELS.stream().flatMap(List::stream).collect(Collectors.joining("|"))));

  private static final String QUERY =
      """
      select coalesce(rolname, ''), coalesce(datname, ''), lower(split_part(setting, '=', 2))
      from pg_db_role_setting
        cross join unnest(setconfig) setting
        left join pg_roles on pg_roles.oid = setrole
        left join pg_database on pg_database.oid = setdatabase
      where starts_with(setting, 'synchronous_commit=')
      order by 1, 2\
      """;

  /**
   * A role's or database's own {@code synchronous_commit}.
   *
   * @param role the role; empty for every role
   * @param database the database; empty for every database
   */
  record Setting(String role, String database, String level) {
    String reset() {
      return "ALTER ROLE %s%s RESET synchronous_commit;"
          .formatted(
              role.isEmpty() ? "ALL" : Quoted.identifier(role),
              database.isEmpty() ? "" : " IN DATABASE " + Quoted.identifier(database));
    }

    @Override
    public String toString() {
      String who = role.isEmpty() ? "every role" : "role " + role;
      return level + " for " + who + (database.isEmpty() ? "" : " in database " + database);
    }
  }

  private CommitLevels() {}

  static List<Setting> of(Session session) throws SQLException {
    return session.rows(QUERY).stream()
        .map(row -> new Setting(row.get(0), row.get(1), row.get(2)))
        .toList();
  }

  /** Reads these settings from a data directory whose server does not run. */
  public static List<Setting> in(Path data) throws IOException {
    Path global = data.resolve("global");
    Map<String, String> databases = CatalogFile.names(global, CatalogFile.DATABASES);
    Map<String, String> roles = CatalogFile.names(global, ROLES);
    List<Setting> all = new ArrayList<>();
    CatalogFile.read(
        global,
        SETTINGS,
        row -> {
          byte[] bytes = new byte[row.remaining()];
          row.get(0, bytes);
          Matcher setting = WRITTEN.matcher(new String(bytes, StandardCharsets.ISO_8859_1));
          if (setting.find()) {
            all.add(
                new Setting(
                    roles.getOrDefault(CatalogFile.number(row, 4), ""),
                    databases.getOrDefault(CatalogFile.number(row, 0), ""),
                    setting.group(1)));
          }
        });
    return all;
  }

  /**
   * Returns a warning that lists the settings that are weaker than the configured level, if any.
   */
  public static Optional<String> warning(List<Setting> all, String configured) {
    Names weaker = Names.of(weaker(all, configured).map(Setting::toString).toList());
    return weaker.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "synchronous_commit is %s instead of %s: a failover may lose these commits"
                .formatted(weaker, configured));
  }

  /** Returns the statements that remove the first few of the weaker settings. */
  static String resets(List<Setting> all, String configured) {
    return String.join(" ", Names.of(weaker(all, configured).map(Setting::reset).toList()).first());
  }

  private static Stream<Setting> weaker(List<Setting> all, String configured) {
    return all.stream().filter(each -> rank(each.level()) < rank(configured));
  }

  /** Returns this level and all stronger ones, in every spelling. */
  public static List<String> notBelow(String level) {
    return LEVELS.subList(rank(level), LEVELS.size()).stream().flatMap(List::stream).toList();
  }

  private static int rank(String level) {
    for (int rank = 0; rank < LEVELS.size(); rank++) {
      if (LEVELS.get(rank).contains(level)) {
        return rank;
      }
    }
    return 0;
  }
}
