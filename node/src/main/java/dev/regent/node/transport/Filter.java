package dev.regent.node.transport;

/**
 * Says which messages an actor system reads at all. What a member sends may come from a customer,
 * and Pekko's serializers trust it with the memory and the time of the whole process.
 */
@FunctionalInterface
public interface Filter {
  /**
   * Must not block.
   *
   * @param serializer the number of the one that would read it
   * @param manifest tells that serializer what kind of message it is
   */
  boolean admits(int serializer, String manifest, byte[] message);
}
