package dev.regent.node.postgres.config;

import java.io.IOException;

/** The settings of a directory's files, or of a running server. */
public interface SettingSource {
  /** Whether the setting differs from its built-in default. */
  boolean isSet(String name) throws IOException, InterruptedException;

  /** The value of a setting, in its own unit. */
  String value(String name) throws IOException, InterruptedException;
}
