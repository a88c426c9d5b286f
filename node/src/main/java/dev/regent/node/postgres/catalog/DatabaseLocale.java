package dev.regent.node.postgres.catalog;

import dev.regent.node.disk.VersionFile;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The encoding and collation of a database, as recorded in {@code pg_database}.
 *
 * @param provider {@code c} for libc, {@code i} for ICU, {@code b} for the builtin provider
 * @param encoding PostgreSQL's number for the encoding
 * @param locale the ICU or builtin locale; empty for libc
 * @param version the collation version; empty if the provider reported none
 */
public record DatabaseLocale(
    char provider, int encoding, String collate, String type, String locale, String version) {
  private static final int ENCODING = 72;
  private static final int PROVIDER = 76;

  /** The offset of the first text column of {@code pg_database} in PostgreSQL 15 to 19. */
  private static final int TEXTS = 96;

  /** Matches a locale name: language and country, an optional encoding, an optional modifier. */
  private static final Pattern LOCALE = Pattern.compile("([\\w-]+)(?:\\.([\\w-]+))?(@\\w+)?");

  private static final Pattern ISO = Pattern.compile("ISO-?8859-?(\\d+)");

  /** Returns the statement that creates an empty database with this locale. */
  public String creation(String name) {
    String rules =
        switch (provider) {
          case 'i' -> "icu icu_locale " + Quoted.literal(locale);
          case 'b' -> "builtin builtin_locale " + Quoted.literal(locale);
          default -> "libc";
        };
    return "create database %s template template0 encoding %d lc_collate %s lc_ctype %s locale_provider %s"
        .formatted(name, encoding, Quoted.literal(collate), Quoted.literal(type), rules);
  }

  /** Returns the locales in a data directory, each with the names of the databases that use it. */
  public static Map<DatabaseLocale, List<String>> in(Path data) throws IOException {
    int version = VersionFile.major(data);
    int column = version >= 17 ? 12 : 11; // PostgreSQL 17 added dathasloginevt.
    int rules = version >= 16 ? 1 : 0; // PostgreSQL 16 added daticurules.
    Map<DatabaseLocale, List<String>> all = new LinkedHashMap<>();
    CatalogFile.read(
        data.resolve("global"),
        CatalogFile.DATABASES,
        column,
        TEXTS,
        4 + rules,
        (row, texts) ->
            all.computeIfAbsent(
                    new DatabaseLocale(
                        (char) row.get(PROVIDER),
                        row.getInt(ENCODING),
                        texts.get(0),
                        texts.get(1),
                        texts.get(2),
                        texts.get(3 + rules)),
                    ignored -> new ArrayList<>())
                .add(CatalogFile.name(row, 4)));
    return all;
  }

  /** Returns the command that installs a locale on a system with glibc. */
  public static String definition(String locale) {
    Matcher name = LOCALE.matcher(locale);
    if (!name.matches()) {
      return "localedef";
    }
    String encoding = name.group(2) == null ? "ISO-8859-1" : name.group(2).toUpperCase(Locale.ROOT);
    String source = name.group(1) + (name.group(3) == null ? "" : name.group(3));
    return "localedef -c -i %s -f %s %s"
        .formatted(
            source,
            ISO.matcher(encoding.replace("UTF8", "UTF-8")).replaceFirst("ISO-8859-$1"),
            locale);
  }
}
