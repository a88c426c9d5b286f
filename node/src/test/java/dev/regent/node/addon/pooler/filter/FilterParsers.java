package dev.regent.node.addon.pooler.filter;

import dev.regent.testing.fuzz.Parser;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** The parser of startup packets, for {@code FuzzTest}. */
public final class FilterParsers {
  private FilterParsers() {}

  public static Parser startupPacket() {
    return Parser.of(
            "startup packet",
            Parser.bytes(
                List.of(
                    "....\0\3\0\0user\0app\0database\0shop\0a\0\0\0",
                    "....\0\3\0\0user\0cdc\0options\0\0replication\0database\0\0")),
            input -> {
              DataInputStream in = new DataInputStream(new ByteArrayInputStream(input));
              byte[] packet = StartupPacket.read(in.readInt(), in);
              return StartupPacket.isReplication(packet) || !StartupPacket.user(packet).isEmpty();
            })
        .repairedBy(
            packet ->
                packet.length < 4 ? packet : ByteBuffer.wrap(packet).putInt(packet.length).array())
        .rejectingWith(IOException.class)
        .withInvalid("....\0\3\0\0" + "a\0\0".repeat(3300) + "\0");
  }
}
