package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.disk.GeneratedFile;
import dev.regent.node.postgres.config.KeptFiles;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Notices, keeps and reports an operator's edits of the pooler's generated files. */
final class PoolerEdits {
  /** A failover also replaces a file, so the report must last until there is a primary again. */
  private static final Duration REPORT_TIME = Duration.ofMinutes(1);

  private final PoolerSettings settings;
  private final Consumer<String> log;
  private final Map<Path, Deadline> copies = new TreeMap<>();

  PoolerEdits(PoolerSettings settings, Consumer<String> log) {
    this.settings = settings;
    this.log = log;
  }

  void replace(Path file, String text) throws IOException {
    Optional<Path> copy = new GeneratedFile(file).replace(text);
    if (copy.isPresent()) {
      log.accept(KeptFiles.describeReplaced(file, sourceOf(file).toString(), copy.get()));
      copies.put(settings.run().relativize(copy.get()), Deadline.after(REPORT_TIME));
    }
  }

  /** Describes a generated file that was edited, and has not been replaced yet. */
  Optional<String> inEffect() throws IOException {
    for (Path file :
        List.of(
            settings.configuration(),
            settings.server(),
            settings.users(),
            settings.filterSettings())) {
      if (new GeneratedFile(file).isEdited()) {
        return Optional.of("%s was edited instead of %s".formatted(file, sourceOf(file)));
      }
    }
    return Optional.empty();
  }

  /** Returns the copies of the edited files that have just been replaced, as relative paths. */
  List<Path> recentCopies() {
    copies.values().removeIf(Deadline::hasPassed);
    return List.copyOf(copies.keySet());
  }

  private Path sourceOf(Path generated) {
    return generated.equals(settings.users())
        ? settings.passwords()
        : settings.operatorFiles().getLast();
  }
}
