package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A database in a restored copy that should accept connections, but does not.
 *
 * @param reason the cause, and what to do
 */
public record UnusableDatabase(String name, String reason) {
  /**
   * Selects each name in hexadecimal, because a name can have any encoding, and whether {@code DROP
   * DATABASE} has marked the database as invalid.
   */
  private static final String DATABASES =
      "select encode(replace(datname, chr(92), repeat(chr(92), 2))::bytea, 'hex'), datconnlimit = -2"
          + " from pg_catalog.pg_database where datallowconn or datconnlimit = -2 order by datname";

  private static final String DROPPED =
      "DROP DATABASE had already begun at that time, and PostgreSQL cannot undo its first steps:"
          + " choose a time before that statement began";

  /** Connects to every database of a running copy. */
  static List<UnusableDatabase> find(SideClient client) throws IOException, InterruptedException {
    List<UnusableDatabase> unusable = new ArrayList<>();
    for (String row : client.queryAnyDatabase(DATABASES)) {
      String hex = row.substring(0, row.indexOf('|'));
      String name = new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
      if (row.endsWith("|t")) {
        unusable.add(new UnusableDatabase(name, DROPPED));
        continue;
      }
      try {
        var unused = client.query("postgresql:///" + hex.replaceAll("..", "%$0"), "select 1");
      } catch (BackupException e) {
        unusable.add(new UnusableDatabase(name, String.valueOf(e.getMessage())));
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
