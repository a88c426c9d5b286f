package dev.regent.node.addon.setup.host;

import dev.regent.node.disk.Durable;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** A JSON file in the configuration directory, in which setup records a former server. */
public record SetupRecord<T>(String name, Class<T> type) {
  public Optional<T> find(Host host) throws IOException {
    Path file = host.configuration(name);
    return Files.exists(file)
        ? Optional.of(PlainJson.mapper().readValue(file.toFile(), type))
        : Optional.empty();
  }

  public void write(Host host, T server) throws IOException {
    Durable.write(host.configuration(name), PlainJson.mapper().writeValueAsString(server));
  }

  public void forget(Host host) throws IOException {
    Durable.delete(host.configuration(name));
  }
}
