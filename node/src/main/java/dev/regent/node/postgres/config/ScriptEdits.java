package dev.regent.node.postgres.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the configuration files that an init script has changed, because Regent overrides them. */
public final class ScriptEdits {
  /** The key below {@code regent.postgres} that replaces each file. */
  private static final Map<String, String> KEYS =
      Map.of(
          FormerConfiguration.MAIN, "settings",
          FormerConfiguration.AUTO, "settings",
          FormerConfiguration.HOSTS, "hba",
          FormerConfiguration.USERS, "ident");

  private final Path directory;
  private final Map<String, String> before = new TreeMap<>();

  /** Records the files as they are before the scripts run. */
  public ScriptEdits(Path directory) throws IOException {
    this.directory = directory;
    for (String name : KEYS.keySet()) {
      before.put(name, FormerConfiguration.readIfPresent(directory.resolve(name)));
    }
  }

  /** Returns a warning for each file that has changed since this object was created. */
  public List<String> warnings() throws IOException {
    List<String> warnings = new ArrayList<>();
    for (Map.Entry<String, String> file : before.entrySet()) {
      String name = file.getKey();
      if (!file.getValue().equals(FormerConfiguration.readIfPresent(directory.resolve(name)))) {
        String effect =
            name.equals(FormerConfiguration.MAIN)
                ? "Regent's own settings override that file"
                : "Regent generates that file and discards the change";
        warnings.add(
            "an init script changed %s, but %s: use regent.postgres.%s instead"
                .formatted(name, effect, KEYS.get(name)));
      }
    }
    return warnings;
  }
}
