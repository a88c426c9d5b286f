package dev.regent.node.addon.setup.debian;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.disk.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Drops the members' replication slots from a stopped server. Without Regent they have no consumer,
 * and would retain WAL until the disk is full.
 */
public record MemberSlots(Host host, Path data) {
  /** The position of the database's ID in a slot's state file. It is 0 for a physical slot. */
  private static final int DATABASE_OFFSET = 80;

  /** The position of the flag that marks a standby's copy of a failover slot. */
  private static final int SYNCED_OFFSET = 193;

  private static final String NO_DATABASE = "\0\0\0\0";

  /** Drops the slots and returns their names. Does nothing while a server uses the directory. */
  public List<String> drop() throws IOException {
    return drop(false);
  }

  /**
   * Like {@link #drop()}, but can also drop a standby's copies of failover slots. No SQL command
   * drops them, and they would hold back the primary's vacuum.
   */
  public List<String> drop(boolean withCopies) throws IOException {
    Path folder = data.resolve("pg_replslot");
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    if (new PostgresUser(host).runsServer(data)) {
      if (Files.exists(data.resolve("regent.conf"))) {
        host.say(
            "PostgreSQL is still running in %s, so the members' replication slots remain: drop the"
                + " physical slots whose names begin with regent_, or they will fill the disk.",
            data);
      }
      return List.of();
    }
    PostgresUser postgres = new PostgresUser(host);
    List<String> dropped = new ArrayList<>();
    for (Path slot : Folders.list(folder).stream().sorted().toList()) {
      String name = String.valueOf(slot.getFileName());
      String state = postgres.read(slot.resolve("state")).orElse("");
      if ((name.matches("regent_\\w+") && state.startsWith(NO_DATABASE, DATABASE_OFFSET))
          || (withCopies && name.matches("\\w+") && state.startsWith("\1", SYNCED_OFFSET))) {
        // PostgreSQL deletes a directory with this suffix, but does not start if a slot has lost
        // only its state file.
        postgres.run("mv", "-T", slot, slot + ".tmp").orFail();
        postgres.run("sync", folder).orFail();
        postgres.run("rm", "-r", slot + ".tmp").orFail();
        dropped.add(name);
      }
    }
    if (!dropped.isEmpty()) {
      host.say("Dropped the members' replication slots: %s.", String.join(", ", dropped));
    }
    return dropped;
  }
}
