package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A database in a restored copy that should accept connections, but does not.
 *
 * @param reason the cause, and what to do
 */
public record UnusableDatabase(String name, String reason) {
  /** A name can have any encoding. */
  private static final String HEX_NAME =
      "encode(replace(datname, chr(92), repeat(chr(92), 2))::bytea, 'hex')";

  /** Only the beginning of the server's error counts, because a client's text may follow. */
  private static final Pattern INVALID_LOCALE =
      Pattern.compile("^(?>.*?FATAL: )(could not open collator|database locale is incompatible)");

  /** Selects each name, and whether {@code DROP DATABASE} has marked the database as invalid. */
  private static final String DATABASES =
      "select %s, datconnlimit = -2".formatted(HEX_NAME)
          + " from pg_catalog.pg_database where datallowconn or datconnlimit = -2 order by datname";

  private static final String DROPPED =
      "DROP DATABASE had already begun at that time, and PostgreSQL cannot undo its first steps:"
          + " choose a time before that statement began";

  /** Connects to every database of a running copy. */
  static List<UnusableDatabase> find(SideClient client) throws IOException, InterruptedException {
    return List.copyOf(byHexName(client).values());
  }

  /**
   * Closes the databases whose locale or collation rules PostgreSQL cannot use, so that its
   * programs skip them, and returns them. A client chooses those options, and the live server
   * rejects the same logins. A damaged database stays open.
   */
  static List<UnusableDatabase> closeInvalidLocales(SideClient client)
      throws IOException, InterruptedException {
    Map<String, UnusableDatabase> invalid = byHexName(client);
    invalid.values().removeIf(it -> !INVALID_LOCALE.matcher(it.reason()).find());
    for (String hex : invalid.keySet()) {
      var unused =
          client.queryAnyDatabase(
              "update pg_database set datallowconn = false where %s = '%s'"
                  .formatted(HEX_NAME, hex));
    }
    return List.copyOf(invalid.values());
  }

  private static Map<String, UnusableDatabase> byHexName(SideClient client)
      throws IOException, InterruptedException {
    Map<String, UnusableDatabase> unusable = new LinkedHashMap<>();
    for (String row : client.queryAnyDatabase(DATABASES)) {
      String hex = row.substring(0, row.indexOf('|'));
      String name = new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
      if (row.endsWith("|t")) {
        unusable.put(hex, new UnusableDatabase(name, DROPPED));
        continue;
      }
      try {
        var unused = client.query("postgresql:///" + hex.replaceAll("..", "%$0"), "select 1");
      } catch (BackupException e) {
        unusable.put(hex, new UnusableDatabase(name, String.valueOf(e.getMessage())));
      }
    }
    return unusable;
  }

  /** Returns a message without a final period. */
  public String describe() {
    return "the restored database %s does not accept connections: %s"
        .formatted(PlainText.of(name), reason);
  }
}
