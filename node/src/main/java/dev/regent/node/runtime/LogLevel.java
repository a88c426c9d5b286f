package dev.regent.node.runtime;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** The level of the node's own log. */
public enum LogLevel {
  INFO,
  DEBUG,
  WARN,
  ERROR;

  /** The variable that overrides the setting. logback.xml reads it. */
  public static final String VARIABLE = "REGENT_LOG_LEVEL";

  private static final List<String> LOGGERS = List.of("dev.regent", "postgresql");

  /** Returns the value of {@link #VARIABLE}. An empty variable counts as unset. */
  public static Optional<String> ofEnvironment() {
    return Optional.ofNullable(System.getenv(VARIABLE)).filter(value -> !value.isEmpty());
  }

  /** Sets this level for the whole process, unless the environment has set one. */
  public void apply() {
    Level level = Level.toLevel(ofEnvironment().orElse(name()));
    for (String name : LOGGERS) {
      if (LoggerFactory.getLogger(name) instanceof Logger logger) {
        logger.setLevel(level);
      }
    }
  }
}
