package dev.regent.node.postgres.config;

import dev.regent.node.disk.Durable;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records the operator's settings with which the server last started, in a file in the data
 * directory. If the server does not start with newer settings, Regent falls back to the recorded
 * ones.
 */
public final class LastStart {
  private static final String FILE = "regent.started";
  private static final String HEAD = "# With this of the configuration PostgreSQL last started.\n";
  private static final String SETTING = "setting";
  private static final String CLIENTS = "clients";
  private static final String HBA = "hba";
  private static final String IDENT = "ident";

  private final Path file;

  public LastStart(Path directory) {
    this.file = directory.resolve(FILE);
  }

  /** Records the settings of a successful start. */
  public void remember(PostgresSettings settings) throws IOException {
    String text = text(settings);
    if (!text.equals(read())) {
      Durable.write(file, text);
    }
  }

  /**
   * Returns the given settings with the values from the last successful start substituted. Returns
   * empty if the values are the same, or if no start has been recorded.
   */
  public Optional<PostgresSettings> fallbackFor(PostgresSettings next) throws IOException {
    String text = read();
    if (!text.startsWith(HEAD) || text.equals(text(next))) {
      return Optional.empty();
    }
    Map<String, String> own = new HashMap<>();
    values(text, SETTING)
        .map(line -> line.split("=", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> own.put(parts[0], parts[1]));
    return Optional.of(
        PostgresSettingsBuilder.from(next)
            .own(own)
            .clients(
                new PostgresSettings.Clients(
                    values(text, CLIENTS).toList(),
                    values(text, HBA).toList(),
                    values(text, IDENT).toList(),
                    next.clients().certificate(),
                    next.clients().admitsSuperuser()))
            .build());
  }

  private String read() throws IOException {
    return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
  }

  private static Stream<String> values(String text, String word) {
    return text.lines()
        .filter(line -> line.startsWith(word + " "))
        .map(line -> line.substring(word.length() + 1));
  }

  /** Formats the settings. No value has more than one line. */
  private static String text(PostgresSettings settings) {
    List<String> own =
        new TreeMap<>(settings.own())
            .entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
    return Stream.of(
            lines(SETTING, own),
            lines(CLIENTS, settings.clients().networks()),
            lines(HBA, settings.clients().lines()),
            lines(IDENT, settings.clients().maps()))
        .collect(Collectors.joining("", HEAD, ""));
  }

  private static String lines(String word, List<String> values) {
    return values.stream().map(value -> word + " " + value + "\n").collect(Collectors.joining());
  }
}
