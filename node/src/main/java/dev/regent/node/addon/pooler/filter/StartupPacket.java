package dev.regent.node.addon.pooler.filter;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/** Reads the first message of a connection, which is a startup packet or a cancel request. */
final class StartupPacket {
  private static final int MAX_LENGTH = 10_000;
  private static final Set<String> FALSE = Set.of("0", "off", "false", "no");

  private StartupPacket() {}

  /** Reads the rest of a packet whose length has been read. */
  static byte[] read(int length, DataInputStream in) throws IOException {
    if (length < Long.BYTES || length > MAX_LENGTH) {
      throw new IOException("invalid length of startup packet");
    }
    byte[] packet = new byte[length - Integer.BYTES];
    in.readFully(packet);
    return packet;
  }

  /**
   * Whether the packet opens a replication connection. Such a connection is not filtered, because
   * PgBouncer gives it a server connection of its own for the whole session.
   */
  static boolean isReplication(byte[] packet) {
    return parameter(packet, "replication").filter(value -> !FALSE.contains(value)).isPresent();
  }

  /** Returns the user; empty for a cancel request. */
  static String user(byte[] packet) {
    return parameter(packet, "user").orElse("");
  }

  private static Optional<String> parameter(byte[] packet, String name) {
    String[] fields =
        new String(packet, Integer.BYTES, packet.length - Integer.BYTES, UTF_8).split("\0", -1);
    for (int i = 0; i + 1 < fields.length && !fields[i].isEmpty(); i += 2) {
      if (fields[i].equals(name)) {
        return Optional.of(fields[i + 1]);
      }
    }
    return Optional.empty();
  }
}
