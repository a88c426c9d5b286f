package dev.regent.node.network.pekko;

/**
 * Decides which messages an actor system may deserialize. A shared arbiter does not trust the
 * members of its clusters, and Pekko's serializers would let one message use up the memory and CPU
 * time of the whole process.
 */
@FunctionalInterface
public interface MessageFilter {
  /**
   * Whether the message is safe to deserialize. Must not block.
   *
   * @param serializer the ID of the serializer that would read the message
   * @param manifest the message type, as that serializer names it
   */
  boolean admits(int serializer, String manifest, byte[] message);
}
