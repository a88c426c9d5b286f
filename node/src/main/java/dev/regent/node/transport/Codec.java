package dev.regent.node.transport;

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

/** Turns an actor system's messages into frames and back, by Pekko's serializers. */
final class Codec {
  private static final Logger LOG = LoggerFactory.getLogger(Codec.class);

  /** The number of Pekko's serializer for what transports tell one another. */
  private static final int REMOTING = 17;

  /** Its manifests of a quarantine, of a system's end, and of a handshake's question and answer. */
  private static final Set<String> UNDERSTOOD = Set.of("a", "b", "d", "e");

  /** Members never use it, but it starts with their gossip and speaks now and then. */
  private static final String RECEPTIONIST = "/system/clusterReceptionist/";

  private final ExtendedActorSystem system;
  private final Filter filter;
  private final OncePerMinute<Class<?>> complaints = new OncePerMinute<>();

  Codec(ExtendedActorSystem system, Filter filter) {
    this.system = system;
    this.filter = filter;
  }

  /** The message as a frame with its length; the paths of actors may be empty. */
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

  /** Empty for a message that is not needed, not admitted, or cannot be read. */
  Optional<Object> read(Frame frame) {
    byte[] bytes = frame.message();
    if (frame.serializer() == REMOTING) {
      return UNDERSTOOD.contains(frame.manifest()) ? read(frame, bytes) : Optional.empty();
    }
    if (frame.sender().contains(RECEPTIONIST)) {
      return Optional.empty();
    }
    return filter.admits(frame.serializer(), frame.manifest(), bytes)
        ? read(frame, bytes)
        : drop(frame, "no member sends such a one");
  }

  private Optional<Object> read(Frame frame, byte[] bytes) {
    Try<Object> message =
        SerializationExtension.get(system).deserialize(bytes, frame.serializer(), frame.manifest());
    return message.isSuccess()
        ? Optional.of(message.get())
        : drop(frame, message.failed().get().toString());
  }

  private Optional<Object> drop(Frame frame, String reason) {
    if (complaints.isDue(Codec.class, System.nanoTime())) {
      LOG.warn("a message for serializer {} is dropped: {}", frame.serializer(), reason);
    }
    return Optional.empty();
  }
}
