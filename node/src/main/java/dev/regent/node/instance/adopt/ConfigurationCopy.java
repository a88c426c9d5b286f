package dev.regent.node.instance.adopt;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A temporary copy of a data directory's settings, which PostgreSQL parses. Lines that PostgreSQL
 * rejects are recorded and removed from the copy, so that the other lines can still be read.
 */
final class ConfigurationCopy implements AutoCloseable {
  /**
   * Overrides {@code lc_messages}, because the locale that the database uses for it may not be
   * installed here. Regent always uses English messages.
   */
  private static final String MESSAGES = "\nlc_messages = 'C'\n";

  /** Matches PostgreSQL's error for a syntax error or an invalid value. */
  private static final Pattern REFUSED =
      Pattern.compile(
          "(?m)^.*?(?:LOG|FATAL):  (?:(.*) in file \"(.*)\" line (\\d+)(.*)|(.*parameter \"([\\w.]+)\".*))");

  final Path folder;
  final OfflineSettings settings;

  /** PostgreSQL's error for each line that was removed. */
  final List<String> refused = new ArrayList<>();

  private final Path file;

  /**
   * Copies and parses the configuration files of the directory.
   *
   * @throws PostgresException if PostgreSQL rejects the files without naming a line or a setting
   */
  ConfigurationCopy(Path directory, Commands commands) throws IOException, InterruptedException {
    folder = Files.createTempDirectory("regent-settings");
    file = folder.resolve(FormerConfiguration.MAIN);
    settings = new OfflineSettings(commands, folder);
    try {
      String text = FormerConfiguration.merged(directory) + MESSAGES;
      for (String rest = withoutRejectedLines(text);
          !rest.equals(text);
          rest = withoutRejectedLines(text)) {
        text = rest; // PostgreSQL may report more errors once the first ones are gone.
      }
    } catch (IOException | InterruptedException | RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Returns the text without the lines that PostgreSQL rejected in one attempt to parse it. */
  private String withoutRejectedLines(String text) throws IOException, InterruptedException {
    Files.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
    try {
      settings.value("port");
      return text;
    } catch (PostgresException e) {
      String rest = text;
      Matcher wrong = REFUSED.matcher(ProgramFailedException.outputOf(e));
      while (wrong.find()) {
        String shorter =
            wrong.group(6) != null
                ? rest.replaceAll("(?im)^\\h*%s\\b.*".formatted(Pattern.quote(wrong.group(6))), "#")
                : wrong.group(2).equals(file.toString())
                    ? without(rest, Integer.parseInt(wrong.group(3)))
                    : rest;
        if (!shorter.equals(rest)) {
          refused.add(wrong.group(6) != null ? wrong.group(5) : wrong.group(1) + wrong.group(4));
        }
        rest = shorter;
      }
      if (rest.equals(text)) {
        throw e;
      }
      return rest;
    }
  }

  private static String without(String text, int number) {
    String[] lines = text.split("\n", -1);
    lines[number - 1] = "#";
    return String.join("\n", lines);
  }

  @Override
  public void close() throws IOException {
    Durable.deleteTree(folder);
  }
}
