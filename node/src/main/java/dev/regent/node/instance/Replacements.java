package dev.regent.node.instance;

import dev.regent.node.api.ServerExtension;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import java.util.List;
import java.util.Optional;

/**
 * Asks the add-ons for a data directory that replaces the current one, as in a major upgrade. All
 * methods block.
 */
final class Replacements {
  private final List<ServerExtension> extensions;
  private volatile Optional<ServerExtension.Replacement> prepared = Optional.empty();

  Replacements(List<ServerExtension> extensions) {
    this.extensions = extensions;
  }

  void prepare(int version) throws Exception {
    prepared = extensions.stream().flatMap(it -> it.replacement(version).stream()).findFirst();
    chosen().prepare(version);
  }

  void drain() throws Exception {
    chosen().drain();
  }

  DataDirectory.Present complete(int version) throws Exception {
    return chosen().complete(version);
  }

  private ServerExtension.Replacement chosen() {
    return prepared.orElseThrow(
        () -> new PostgresException("the new database system has not been prepared"));
  }

  void prepareFormer() throws Exception {
    for (ServerExtension extension : extensions) {
      extension.prepareFormer();
    }
  }

  boolean isUnwritten() throws Exception {
    for (ServerExtension extension : extensions) {
      if (extension.isUnwritten()) {
        return true;
      }
    }
    return false;
  }
}
