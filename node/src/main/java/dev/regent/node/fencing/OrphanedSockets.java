package dev.regent.node.fencing;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the connections in which an exited PostgreSQL process has left unacknowledged data. The
 * kernel keeps retransmitting that data for minutes. It may be a response that the fence held, so
 * it must not pass the fence when this member admits clients again (S10).
 *
 * @param directory the directory with the kernel's socket tables, as in {@code /proc/net}
 * @param port the port of PostgreSQL
 */
record OrphanedSockets(Path directory, int port) {
  /** A row with inode 0, which means that no process has the socket open. See proc_net(5). */
  private static final Pattern ORPHAN =
      Pattern.compile(
          "\\s*\\d+: (?<local>\\w+):(?<port>\\w{4}) (?<client>\\w+):(?<clientPort>\\w{4}) \\w+"
              + " (?<queued>\\w+):\\w+ \\S+ \\w+ +\\d+ +\\d+ 0 .*");

  /** The IP addresses of both ends of a connection, and the client's port. */
  record Connection(String local, String client, int clientPort) {}

  /** Reads the tables twice, because one pass can miss a row while other sockets are closed. */
  Set<Connection> find() throws IOException {
    Set<Connection> found = new HashSet<>();
    for (int pass = 0; pass < 2; pass++) {
      collect(Files.readAllLines(directory.resolve("tcp")), found);
      if (Files.exists(directory.resolve("tcp6"))) {
        collect(Files.readAllLines(directory.resolve("tcp6")), found);
      }
    }
    return found;
  }

  private void collect(List<String> rows, Set<Connection> found) throws IOException {
    for (String row : rows) {
      Matcher socket = ORPHAN.matcher(row);
      if (socket.matches()
          && HexFormat.fromHexDigits(socket.group("port")) == port
          && HexFormat.fromHexDigits(socket.group("queued")) != 0) {
        found.add(
            new Connection(
                address(socket.group("local")),
                address(socket.group("client")),
                HexFormat.fromHexDigits(socket.group("clientPort"))));
      }
    }
  }

  /** The kernel prints an address as 32-bit words in the machine's byte order. */
  private static String address(String words) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(words.length() / 2).order(ByteOrder.nativeOrder());
    for (int start = 0; start < words.length(); start += 8) {
      bytes.putInt(HexFormat.fromHexDigits(words, start, start + 8));
    }
    return InetAddress.getByAddress(bytes.array()).getHostAddress();
  }
}
