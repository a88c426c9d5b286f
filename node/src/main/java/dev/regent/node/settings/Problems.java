package dev.regent.node.settings;

import java.util.ArrayList;
import java.util.List;

/**
 * The problems found while reading a configuration.
 *
 * @param errors problems that keep a node from starting
 * @param warnings lines that are probably not read as their author meant them. Released versions
 *     started with such lines, so a node still does, but a reload rejects them.
 */
record Problems(List<String> errors, List<String> warnings) {
  Problems() {
    this(new ArrayList<>(), new ArrayList<>());
  }

  /** Throws if there is an error. The warnings are included, because one may be its cause. */
  void throwIfInvalid() {
    if (!errors.isEmpty()) {
      List<String> all = new ArrayList<>(warnings);
      all.addAll(errors);
      throw new SettingsException(all);
    }
  }
}
