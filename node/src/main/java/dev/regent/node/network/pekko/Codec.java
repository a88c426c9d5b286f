package dev.regent.node.network.pekko;

import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.OncePerMinute;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.util.Try;

/** Converts an actor system's messages to frames and back, using Pekko's serializers. */
final class Codec {
  private static final Logger LOG = LoggerFactory.getLogger(Codec.class);

  /** The ID of Pekko's serializer for transport control messages. */
  private static final int REMOTING_SERIALIZER = 17;

  /**
   * The manifests of the supported control messages: quarantine notice, system termination,
   * handshake request and handshake response.
   */
  private static final Set<String> SUPPORTED_MANIFESTS = Set.of("a", "b", "d", "e");

  private final ExtendedActorSystem system;
  private final MessageFilter filter;
  private final OncePerMinute<Class<?>> logLimit = new OncePerMinute<>();

  Codec(ExtendedActorSystem system, MessageFilter filter) {
    this.system = system;
    this.filter = filter;
  }

  /** Serializes a message into a length-prefixed frame. The actor paths may be empty. */
  byte[] write(Object message, String sender, String recipient) {
    Serialization serialization = SerializationExtension.get(system);
    Serializer serializer = serialization.findSerializerFor(message);
    return new Frame(
            system.uid(),
            serializer.identifier(),
            sender,
            recipient,
            Serializers.manifestFor(serializer, message),
            ByteBuffer.wrap(serialization.serialize(message).get()))
        .bytes();
  }

  /**
   * Deserializes a frame. Returns empty if the message is unsupported, filtered out or malformed.
   */
  Optional<Object> read(Frame frame) {
    byte[] bytes = frame.message();
    if (frame.serializer() == REMOTING_SERIALIZER) {
      return SUPPORTED_MANIFESTS.contains(frame.manifest()) ? read(frame, bytes) : Optional.empty();
    }
    if (GossipFilter.isReceptionist(frame.sender())) {
      return Optional.empty();
    }
    return filter.admits(frame.serializer(), frame.manifest(), bytes)
        ? read(frame, bytes)
        : drop(frame, "members do not send this type of message");
  }

  private Optional<Object> read(Frame frame, byte[] bytes) {
    Try<Object> message =
        SerializationExtension.get(system).deserialize(bytes, frame.serializer(), frame.manifest());
    if (message.isFailure()) {
      return drop(frame, Failures.describe(message.failed().get()));
    }
    return message.get() == null ? drop(frame, "it is null") : Optional.of(message.get());
  }

  private Optional<Object> drop(Frame frame, String reason) {
    if (logLimit.tryAcquire(Codec.class)) {
      LOG.warn("dropped a message for serializer {}: {}", frame.serializer(), reason);
    }
    return Optional.empty();
  }
}
