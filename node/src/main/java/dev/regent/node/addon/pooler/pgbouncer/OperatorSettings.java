package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.protocol.text.PasswordText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The content of the operator's {@code pgbouncer.ini} files. The generated configuration cannot use
 * {@code %include} for these files, because PgBouncer resets every setting to its default at each
 * {@code [pgbouncer]} heading.
 *
 * @param main the lines that belong to {@code [pgbouncer]}, without that heading
 * @param otherSections all other sections, with their headings
 * @param databases the entries of {@code [databases]} that follow the primary. They are not in
 *     {@code otherSections}
 * @param users the entries of {@code [users]}
 */
record OperatorSettings(
    String main, String otherSections, List<PoolEntry> databases, List<PoolEntry> users) {
  static final OperatorSettings NONE = new OperatorSettings("", "", List.of(), List.of());

  private static final String MAIN_SECTION = "pgbouncer";
  private static final Pattern HEADING = Pattern.compile("\\[\\s*([^\\]]*?)\\s*].*");
  private static final Pattern INCLUDE = Pattern.compile("%include\\s+(.+)");

  private static final Pattern SERVER_USER = Pattern.compile("\\b(?:auth_)?user *= *'?([^\\s']+)");

  /** The same limit as PgBouncer's. */
  private static final int MAX_INCLUDE_DEPTH = 10;

  /** Reads those of the files that exist. Later files take precedence. */
  static OperatorSettings read(List<Path> files) throws IOException {
    Reader reader = new Reader();
    for (Path file : files) {
      if (Files.exists(file)) {
        reader.section = MAIN_SECTION;
        reader.read(file, 0);
      }
    }
    return new OperatorSettings(
        reader.main.toString(),
        reader.others.toString(),
        List.copyOf(reader.databases.values()),
        List.copyOf(reader.users.values()));
  }

  /** Returns the users whose clients have a server session of their own in every database. */
  Set<String> sessionUsers() {
    return users.stream()
        .filter(PoolEntry::hasSessionMode)
        .map(PoolEntry::name)
        .collect(Collectors.toSet());
  }

  /**
   * Whether every client of this database has a server session of its own. In PgBouncer, a user's
   * pool mode takes precedence over the database's.
   */
  boolean hasOnlySessions(PoolEntry database) {
    return database.hasSessionMode() && users.stream().noneMatch(PoolEntry::hasSharingMode);
  }

  /** Whether any database or user is set to transaction or statement pooling. */
  boolean hasSharingEntry() {
    return Stream.concat(databases.stream(), users.stream()).anyMatch(PoolEntry::hasSharingMode);
  }

  /**
   * Whether an entry of {@code [databases]} leads to another server, or logs in as a fixed role. A
   * client's name then need not be a role of the primary.
   */
  boolean hasOtherLogins() {
    return otherSections
            .lines()
            .map(PoolEntry::parse)
            .flatMap(Optional::stream)
            .anyMatch(it -> !it.followsPrimary())
        || databases.stream().anyMatch(PoolEntry::hasFixedUser);
  }

  /** Whether PgBouncer may query the passwords of users that are not in its file. */
  boolean mayQueryUsers() {
    return text().contains("auth_user");
  }

  /** Returns the roles as which PgBouncer logs in without a client's keys, so with a password. */
  Set<String> serverUsers() {
    return SERVER_USER.matcher(text()).results().map(it -> it.group(1)).collect(Collectors.toSet());
  }

  /** Returns the lines of all sections, without comments. */
  private String text() {
    return Stream.concat((main + otherSections).lines(), databases.stream().map(PoolEntry::options))
        .filter(line -> !line.startsWith(";") && !line.startsWith("#"))
        .collect(Collectors.joining("\n"));
  }

  private static final class Reader {
    private final StringBuilder main = new StringBuilder();
    private final StringBuilder others = new StringBuilder();
    private final Map<String, PoolEntry> databases = new LinkedHashMap<>();
    private final Map<String, PoolEntry> users = new LinkedHashMap<>();
    private String section = MAIN_SECTION;

    void read(Path file, int depth) throws IOException {
      if (depth > MAX_INCLUDE_DEPTH) {
        throw new IOException(file + ": %include is nested too deeply");
      }
      String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
      if (text.indexOf('\0') >= 0) {
        throw new IOException(file + " is not UTF-8: save it as UTF-8");
      }
      for (String line : PasswordText.withoutMark(text).lines().map(String::strip).toList()) {
        Matcher include = INCLUDE.matcher(line);
        Matcher heading = HEADING.matcher(line);
        if (include.matches()) {
          read(file.resolveSibling(include.group(1)), depth + 1);
        } else if (heading.matches()) {
          section = heading.group(1).toLowerCase(Locale.ROOT);
          others.append(section.equals(MAIN_SECTION) ? "" : "[" + section + "]\n");
        } else {
          add(line);
        }
      }
    }

    private void add(String line) {
      Optional<PoolEntry> entry = PoolEntry.parse(line);
      if (entry.isPresent() && section.equals("databases") && entry.get().followsPrimary()) {
        databases.put(entry.get().name(), entry.get());
        return;
      }
      if (entry.isPresent() && section.equals("databases")) {
        databases.remove(entry.get().name());
      } else if (entry.isPresent() && section.equals("users")) {
        users.put(entry.get().name(), entry.get());
      }
      (section.equals(MAIN_SECTION) ? main : others).append(line).append('\n');
    }
  }
}
