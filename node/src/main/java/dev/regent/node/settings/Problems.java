package dev.regent.node.settings;

import java.util.ArrayList;
import java.util.List;

/**
 * The problems found while reading a configuration.
 *
 * @param errors problems that keep a node from starting
 * @param warnings lines that probably do not mean what their author intended. {@code regent reload}
 *     rejects such lines. A node still starts with them, because earlier releases of Regent
 *     accepted them.
 */
record Problems(List<Mistake> errors, List<Mistake> warnings) {
  Problems() {
    this(new ArrayList<>(), new ArrayList<>());
  }

  /**
   * Throws if there is an error. The message includes the warnings, which may explain the error.
   */
  void throwIfInvalid() {
    if (!errors.isEmpty()) {
      List<Mistake> all = new ArrayList<>(warnings);
      all.addAll(errors);
      throw new SettingsException(all);
    }
  }
}
