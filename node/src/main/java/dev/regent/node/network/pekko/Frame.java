package dev.regent.node.network.pekko;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.handler.codec.CorruptedFrameException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;

/**
 * One message in the wire format of Pekko's Artery transport: a length, a 28-byte header, three
 * names (sender, recipient and manifest), and the serialized message. Numbers are little-endian.
 *
 * @param origin the unique ID of the sender's actor system
 * @param sender the sending actor's path, or empty if there is none
 * @param recipient the receiving actor's path, or empty for a transport control message
 * @param manifest the message type, as the serializer names it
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
  private static final int NAME_OFFSETS = 16;
  private static final int NAMES = 3;
  private static final int HEADER = NAME_OFFSETS + NAMES * Integer.BYTES;

  /**
   * If any of these bits is set, the header refers to a name by its index in a compression table
   * instead of its offset in the frame.
   */
  private static final int COMPRESSED = 0xFF000000;

  /** Returns a copy of the serialized message. */
  byte[] message() {
    byte[] message = new byte[payload.remaining()];
    payload.get(payload.position(), message);
    return message;
  }

  /** Encodes the frame, including its length prefix. */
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
      frame.putInt(NAME_OFFSETS + i * Integer.BYTES, frame.position());
      frame.putShort((short) names.get(i).length()).put(names.get(i).getBytes(US_ASCII));
    }
    frame.put(payload.duplicate());
    return all.array();
  }

  /**
   * Decodes a frame without its length prefix. Throws if the bytes are malformed.
   *
   * <p>This transport does not support Artery's compression tables, but may still receive a frame
   * that uses one. The sender may have agreed on a table with an earlier actor system at this
   * address, and uses that table until the next handshake.
   *
   * @return the frame, or empty if it uses a compression table
   */
  static Optional<Frame> of(byte[] bytes) {
    ByteBuffer frame = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    require(frame, HEADER);
    if (frame.getShort(0) != 0) {
      throw new CorruptedFrameException("the frame has an unknown version or flag");
    }
    for (int i = 0; i < NAMES; i++) {
      if ((frame.getInt(NAME_OFFSETS + i * Integer.BYTES) & COMPRESSED) != 0) {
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
    require(frame, Short.BYTES);
    byte[] name = new byte[Short.toUnsignedInt(frame.getShort())];
    require(frame, name.length);
    frame.get(name);
    return new String(name, US_ASCII);
  }

  private static void require(ByteBuffer frame, int bytes) {
    if (frame.remaining() < bytes) {
      throw new CorruptedFrameException("the frame ends within its header");
    }
  }
}
