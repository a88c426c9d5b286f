package dev.regent.node.postgres.supervisors;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How a program has been started, or how a unit would start it.
 *
 * @param directory its working directory
 */
record Launch(
    List<String> words,
    Map<String, String> environment,
    Path directory,
    Optional<String> unit,
    boolean enabled,
    Optional<Long> process) {
  static final Launch NONE =
      new Launch(List.of(), Map.of(), Path.of("/"), Optional.empty(), false, Optional.empty());

  Optional<String> variable(String name) {
    return Optional.ofNullable(environment.get(name));
  }

  /** Returns the value of an option, which is the next word or follows an equals sign. */
  Optional<String> option(String shortName, String longName) {
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      if (word.startsWith(longName + "=")) {
        return Optional.of(word.substring(longName.length() + 1));
      }
      if ((word.equals(shortName) || word.equals(longName)) && i + 1 < words.size()) {
        return Optional.of(words.get(i + 1));
      }
    }
    return Optional.empty();
  }

  /** Adds those of the texts that have the form NAME=VALUE. */
  static void addVariables(Map<String, String> environment, String... assignments) {
    for (String each : assignments) {
      String[] parts = each.split("=", 2);
      if (parts.length == 2) {
        environment.put(parts[0].strip(), parts[1]);
      }
    }
  }
}
