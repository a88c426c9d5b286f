package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.catalog.Extensions;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that the extensions in the data from before an upgrade are still installed for the old
 * version. It looks for their control files, because no server runs in that data.
 */
record OldExtensions(int major, Commands commands, Path copy) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** The first version with {@code extension_control_path}. */
  private static final int CONTROL_PATH_SINCE = 18;

  /** Names the missing extensions; empty if none is known to be missing. */
  Optional<String> obstacle() throws IOException, InterruptedException {
    if (!commands.has("pg_config")) {
      return Optional.empty();
    }
    List<Path> folders = shareFolders();
    if (!isInstalled("plpgsql", folders)) {
      return Optional.empty(); // This installation keeps its control files somewhere else.
    }
    List<String> missing = used().stream().filter(name -> !isInstalled(name, folders)).toList();
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the old data uses extensions that are no longer installed for PostgreSQL %d: %s; install them again"
                .formatted(major, Names.of(missing)));
  }

  private Set<String> used() {
    try {
      return Extensions.in(copy).keySet();
    } catch (IOException e) {
      // The catalog files may be incomplete until PostgreSQL has replayed the directory's WAL.
      return Set.of();
    }
  }

  private List<Path> shareFolders() throws IOException, InterruptedException {
    List<Path> folders = new ArrayList<>();
    folders.add(Path.of(commands.run(TIMEOUT, List.of("pg_config", "--sharedir")).strip()));
    if (major >= CONTROL_PATH_SINCE) {
      String path = new OfflineSettings(commands, copy).value("extension_control_path");
      Stream.of(path.split(":", -1)).map(Path::of).filter(Path::isAbsolute).forEach(folders::add);
    }
    return folders;
  }

  private static boolean isInstalled(String name, List<Path> folders) {
    return folders.stream()
        .anyMatch(folder -> Files.exists(folder.resolve("extension/" + name + ".control")));
  }
}
