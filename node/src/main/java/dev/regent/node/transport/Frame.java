package dev.regent.node.transport;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;

/**
 * One message as Pekko's remoting writes it: a length, a header of 28 bytes, three names and the
 * serialized message. Numbers begin with their lowest byte.
 *
 * @param origin the unique number of the sender's actor system
 * @param sender the path of an actor; empty for none
 * @param recipient the path of an actor; empty for the transport itself
 * @param manifest tells the serializer what kind of message it is
 */
record Frame(
    long origin,
    int serializer,
    String sender,
    String recipient,
    String manifest,
    ByteBuffer payload) {
  private static final int ORIGIN = 4;
  private static final int SERIALIZER = 12;
  private static final int PLACES_OF_NAMES = 16;
  private static final int NAMES = 3;
  private static final int HEADER = PLACES_OF_NAMES + NAMES * Integer.BYTES;

  /** Marks a name that is given by its number in a table, not by its place. */
  private static final int COMPRESSED = 0xFF000000;

  /** The serialized message. */
  byte[] message() {
    byte[] message = new byte[payload.remaining()];
    payload.get(payload.position(), message);
    return message;
  }

  /** The frame with its length. */
  byte[] bytes() {
    List<String> names = List.of(sender, recipient, manifest);
    int length =
        HEADER
            + NAMES * Short.BYTES
            + sender.length()
            + recipient.length()
            + manifest.length()
            + payload.remaining();
    ByteBuffer all = ByteBuffer.allocate(Integer.BYTES + length).order(ByteOrder.LITTLE_ENDIAN);
    ByteBuffer frame = all.putInt(length).slice().order(ByteOrder.LITTLE_ENDIAN);
    frame.putLong(ORIGIN, origin).putInt(SERIALIZER, serializer).position(HEADER);
    for (int i = 0; i < NAMES; i++) {
      frame.putInt(PLACES_OF_NAMES + i * Integer.BYTES, frame.position());
      frame.putShort((short) names.get(i).length()).put(names.get(i).getBytes(US_ASCII));
    }
    frame.put(payload.duplicate());
    return all.array();
  }

  /**
   * Reads what follows a frame's length. Throws if that is no frame.
   *
   * @return empty if it refers to a table of names: those are made for an earlier actor system at
   *     this address, and the sender forgets them at the next handshake
   */
  static Optional<Frame> of(byte[] bytes) {
    ByteBuffer frame = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    if (frame.getShort(0) != 0) {
      throw new IllegalArgumentException("the frame has an unknown version or flag");
    }
    for (int i = 0; i < NAMES; i++) {
      if ((frame.getInt(PLACES_OF_NAMES + i * Integer.BYTES) & COMPRESSED) != 0) {
        return Optional.empty();
      }
    }
    frame.position(HEADER);
    return Optional.of(
        new Frame(
            frame.getLong(ORIGIN),
            frame.getInt(SERIALIZER),
            name(frame),
            name(frame),
            name(frame),
            frame.slice().order(ByteOrder.LITTLE_ENDIAN)));
  }

  private static String name(ByteBuffer frame) {
    byte[] name = new byte[Short.toUnsignedInt(frame.getShort())];
    frame.get(name);
    return new String(name, US_ASCII);
  }
}
