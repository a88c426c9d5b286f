package dev.regent.node.transport;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Reply;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.serialization.jackson.JacksonObjectMapperProvider;
import org.apache.pekko.serialization.jackson.JacksonSerializer;

/**
 * Pekko's serializer for CBOR, but with one mapper for all actor systems of the process. A mapper
 * studies each kind of message when it first meets one, which for a vote is the worst moment.
 */
public final class SharedCbor extends JacksonSerializer {
  /** The number by which Pekko knows its serializer for CBOR. */
  static final int NUMBER = 33;

  private static final Map<String, Class<?>> KINDS =
      Map.of(Envelope.class.getName(), Envelope.class, Reply.class.getName(), Reply.class);

  private static final Map<String, ObjectMapper> MAPPERS = new ConcurrentHashMap<>();

  /** Called by Pekko, by the class's name in the configuration. */
  public SharedCbor(ExtendedActorSystem system, String binding) {
    super(system, binding, MAPPERS.computeIfAbsent(binding, name -> mapper(system, name)));
  }

  /** Members pack nothing, and a few bytes could ask for all the memory there is. */
  @Override
  public byte[] decompress(byte[] bytes) {
    return bytes;
  }

  /** Pekko would look for the class by its name each time. */
  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    Class<?> kind = KINDS.get(manifest);
    if (kind == null) {
      return super.fromBinary(bytes, manifest);
    }
    try {
      return objectMapper().readValue(bytes, kind);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ObjectMapper mapper(ExtendedActorSystem system, String binding) {
    return JacksonObjectMapperProvider.get(system).create(binding, Optional.of(new CBORFactory()));
  }
}
