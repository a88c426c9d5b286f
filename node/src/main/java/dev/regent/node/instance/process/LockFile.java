package dev.regent.node.instance.process;

import dev.regent.node.postgres.programs.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The {@code postmaster.pid} of a data directory. A killed server leaves it behind, and in a
 * container the next server often gets the same process id.
 */
record LockFile(List<String> lines) {
  /** The number of lines that identify a server: process id, directory and start time. */
  private static final int IDENTITY = 3;

  /** The number of lines before the status. */
  private static final int STATUS = 7;

  /** Reads the file; the result has no lines if there is none. */
  static LockFile read(Path data) {
    try {
      return new LockFile(Files.readAllLines(data.resolve("postmaster.pid")));
    } catch (IOException e) {
      return new LockFile(List.of());
    }
  }

  /**
   * Deletes a lock file without a process id, which a killed server can leave behind and which
   * would prevent the next start. Keeps it if a server is just starting.
   */
  static void deleteEmpty(Path data) throws IOException {
    Path file = data.resolve("postmaster.pid");
    boolean hasProcessId =
        read(data).lines().stream().limit(1).anyMatch(it -> it.matches("-?[1-9]\\d*"));
    if (Files.exists(file) && !hasProcessId && !Processes.any(data)) {
      Files.delete(file);
    }
  }

  /**
   * Returns the status that the server with this process id has written to the lock file. Returns
   * an empty string if the file is incomplete or belongs to another server.
   *
   * @param former the lock file from before this server was started
   */
  String status(long pid, LockFile former) {
    boolean own =
        lines.size() > STATUS
            && lines.getFirst().equals(Long.toString(pid))
            && !identity().equals(former.identity());
    return own ? lines.get(STATUS).strip() : "";
  }

  private List<String> identity() {
    return lines.stream().limit(IDENTITY).toList();
  }
}
