package dev.regent.node.addon.setup.host;

import dev.regent.node.disk.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A PostgreSQL server that is on this machine before it joins, and that uses the member's port. */
public interface LocalServer {
  /** The lowest object ID, and thus file name, of an object that a user has created. */
  long FIRST_USER_OID = 16384;

  /** Returns its major version. */
  String version();

  Path data();

  /** Returns its name in messages. */
  String title();

  /** Returns the systemd unit that runs it. */
  Optional<String> unit();

  /** Returns the path of one of the PostgreSQL programs of its version. */
  Path program(Host host, String program);

  /** Returns the command that connects to it with {@code psql}. */
  List<String> psql();

  /** Returns the names of the members of the Patroni cluster to which it belongs, if any. */
  default List<String> supervisedMembers() {
    return List.of();
  }

  /** Returns the replication slots that Patroni keeps for those members. */
  default List<String> memberSlots() {
    return List.of();
  }

  /** Whether a user has created a database, a table or a tablespace in it. */
  default boolean hasData() throws IOException {
    for (Path folder : List.of(data().resolve("base"), data().resolve("pg_tblspc"))) {
      if (Files.isDirectory(folder) && hasUserObject(folder, 2)) {
        return true;
      }
    }
    return false;
  }

  /** Reads only file names, because a running server may delete a file at any time. */
  private static boolean hasUserObject(Path folder, int depth) throws IOException {
    for (Path entry : Folders.list(folder)) {
      String file = String.valueOf(entry.getFileName());
      if (file.matches("\\d{1,10}")
          && (Long.parseLong(file) >= FIRST_USER_OID
              || (depth > 1 && Files.isDirectory(entry) && hasUserObject(entry, depth - 1)))) {
        return true;
      }
    }
    return false;
  }
}
