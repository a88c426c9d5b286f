package dev.regent.node.cli;

import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.WrittenSettings;

/** Starts the node, after the configuration has been validated. */
@FunctionalInterface
public interface NodeEntry {

  /**
   * Runs the node until it stops. The process exits afterwards.
   *
   * @param written the settings as they were written in the configuration file at startup. A reload
   *     compares the file with them to find out what has changed
   * @return the exit status
   * @throws dev.regent.node.settings.SettingsException if the configuration does not match this
   *     host. The exception is reported like any other configuration error
   */
  int run(NodeSettings settings, WrittenSettings written) throws Exception;
}
