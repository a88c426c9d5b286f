package dev.regent.node.addon.fleet.clusters;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.disk.Durable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * The destination of a cluster that is moving. It is stored in a file until the move completes.
 *
 * @param id the ID of the {@link Move}
 * @param to the destination's unique ID, as returned by {@link Destination#about}
 * @param where the destination as the operator typed it
 */
record Departure(String id, String to, String where) {
  private static final ObjectMapper JSON = new ObjectMapper();

  static Departure read(Path file) throws IOException {
    JsonNode fields = JSON.readTree(file.toFile());
    if (!Stream.of("id", "to", "where").allMatch(fields::hasNonNull)) {
      throw new IOException(file + " is damaged: it does not name the destination of a move");
    }
    return JSON.treeToValue(fields, Departure.class);
  }

  void write(Path file) throws IOException {
    Durable.write(file, JSON.writeValueAsBytes(this));
  }
}
