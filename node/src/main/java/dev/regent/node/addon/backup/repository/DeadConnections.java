package dev.regent.node.addon.backup.repository;

import dev.regent.node.runtime.RunningProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the processes whose connection to or from a pgBackRest server has silently died. Linux
 * sends no keepalives while data is unacknowledged, and retransmits for 15 minutes instead.
 * pgBackRest has no option for {@code TCP_USER_TIMEOUT}. Its {@code protocol-timeout} cannot be
 * short, because a connection is idle during a backup's checkpoint.
 */
public final class DeadConnections {
  /** The intervals double from 0.2 s, so this takes at least 100 s, and longer than keepalives. */
  private static final int MAX_UNANSWERED = 9;

  private DeadConnections() {}

  /**
   * Returns the processes of a program that have a dead connection with this port at either end.
   */
  public static List<ProcessHandle> owners(RunningProgram program, int port) {
    Set<String> sockets = new HashSet<>();
    for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
      try (Stream<String> rows = Files.lines(Path.of(table))) {
        sockets.addAll(sockets(rows, port));
      } catch (IOException e) {
        // The kernel has no IPv6.
      }
    }
    return sockets.isEmpty()
        ? List.of()
        : BackupProgram.processes(program).filter(it -> hasAny(it, sockets)).toList();
  }

  /** Returns the dead sockets of a table in the format of the kernel's {@code proc_net_tcp.rst}. */
  static List<String> sockets(Stream<String> rows, int port) {
    String suffix = ":%04X".formatted(port);
    return rows.filter(row -> row.contains(suffix))
        .map(row -> row.strip().split(" +"))
        .filter(row -> row[1].endsWith(suffix) || row[2].endsWith(suffix))
        .filter(row -> !row[4].startsWith("00000000:")) // The send queue is not empty.
        // These columns count the retransmissions and the window probes since the last answer.
        .filter(
            row -> Math.max(Long.parseLong(row[6], 16), Long.parseLong(row[8])) >= MAX_UNANSWERED)
        .map(row -> "socket:[%s]".formatted(row[9]))
        .toList();
  }

  private static boolean hasAny(ProcessHandle process, Set<String> sockets) {
    Path descriptors = Path.of("/proc/%d/fd".formatted(process.pid()));
    for (String name : Objects.requireNonNullElse(descriptors.toFile().list(), new String[0])) {
      try {
        if (sockets.contains(Files.readSymbolicLink(descriptors.resolve(name)).toString())) {
          return true;
        }
      } catch (IOException e) {
        // The process has just closed this descriptor.
      }
    }
    return false;
  }
}
