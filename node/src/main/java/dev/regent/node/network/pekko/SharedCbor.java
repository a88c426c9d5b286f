package dev.regent.node.network.pekko;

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
 * Pekko's CBOR serializer, changed to share one Jackson mapper among all actor systems of the
 * process. A mapper is slow the first time it sees a message type, because it has to inspect the
 * class. With one mapper per cluster, that would delay every cluster's first election.
 */
public final class SharedCbor extends JacksonSerializer {
  /** The ID of Pekko's CBOR serializer. */
  static final int SERIALIZER_ID = 33;

  private static final Map<String, Class<?>> MESSAGE_TYPES =
      Map.of(Envelope.class.getName(), Envelope.class, Reply.class.getName(), Reply.class);

  private static final Map<String, ObjectMapper> MAPPERS = new ConcurrentHashMap<>();

  /** Pekko calls this constructor by reflection. */
  public SharedCbor(ExtendedActorSystem system, String binding) {
    super(system, binding, MAPPERS.computeIfAbsent(binding, name -> mapper(system, name)));
  }

  /**
   * Disables decompression. Members never compress messages, and a small compressed message could
   * expand to fill the heap.
   */
  @Override
  public byte[] decompress(byte[] bytes) {
    return bytes;
  }

  /** Skips Pekko's class lookup by name for the two message types that members send. */
  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    Class<?> kind = MESSAGE_TYPES.get(manifest);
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
