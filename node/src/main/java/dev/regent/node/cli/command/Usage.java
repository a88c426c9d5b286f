package dev.regent.node.cli.command;

import dev.regent.protocol.values.MemberId;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Validates options in ways that picocli cannot. */
public final class Usage {
  private Usage() {}

  /** Rejects a duration of less than one second. */
  public static void checkSeconds(CommandSpec command, String option, int seconds) {
    if (seconds < 1) {
      throw new ParameterException(command.commandLine(), option + ": must be at least 1 (second)");
    }
  }

  /** Parses a start time, and rejects one in the past. */
  public static Instant time(CommandSpec command, String option, String text) {
    try {
      return StartTime.parse(text, ZonedDateTime.now(ZoneId.systemDefault()));
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command.commandLine(), option + ": " + e.getMessage(), e);
    }
  }

  /** Parses a member name, and rejects an invalid one. */
  public static MemberId member(CommandSpec command, String name) {
    try {
      return new MemberId(name);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }
}
