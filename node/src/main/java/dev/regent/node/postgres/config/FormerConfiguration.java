package dev.regent.node.postgres.config;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The configuration files that a data directory had before Regent adopted it. They are saved in the
 * subdirectory {@code regent.adopted}. Every clone also has that subdirectory, because some of the
 * original settings stay in effect.
 */
public final class FormerConfiguration {
  public static final String FOLDER = "regent.adopted";
  public static final String MAIN = "postgresql.conf";
  public static final String AUTO = "postgresql.auto.conf";
  public static final String HOSTS = "pg_hba.conf";
  static final String USERS = "pg_ident.conf";

  /** The comment in {@code postgresql.conf} that precedes the settings of ALTER SYSTEM. */
  static final String FROM_AUTO =
      "\n# Of postgresql.auto.conf, when Regent adopted this directory.\n";

  /**
   * The file that lists the original settings that override Regent's defaults. It is written during
   * the adoption.
   */
  private static final String SETTINGS = "settings";

  /**
   * Matches settings for file locations. They are commented out, because Regent keeps all files in
   * the data directory.
   */
  private static final Pattern PLACE =
      Pattern.compile("(?im)^\\h*(?:data_directory|external_pid_file|hba_file|ident_file)\\b");

  /** Matches the start of an {@code include} directive with a relative path. */
  private static final Pattern INCLUDED =
      Pattern.compile("(?im)^(\\h*+include[a-z_]*+\\h*+=?+\\h*+'?+)(?=[^/])");

  /**
   * A character set that preserves every byte, because the encoding of the files' comments is
   * unknown.
   */
  private static final Charset BYTE_PRESERVING_CHARSET = StandardCharsets.ISO_8859_1;

  private final Path directory;
  private final Path kept;

  public FormerConfiguration(Path directory) {
    this.directory = directory;
    this.kept = directory.resolve(FOLDER);
  }

  /**
   * The path of the saved list of settings. It is the only saved file that is in Regent's format
   * rather than PostgreSQL's.
   */
  public static Path ownFile(Path directory) {
    return directory.resolve(FOLDER).resolve(SETTINGS);
  }

  /** Whether the adoption of this directory has begun or is complete. */
  public boolean isKept() {
    return Files.isDirectory(kept);
  }

  /**
   * Saves the original configuration files in one atomic step. Must be called before the adoption
   * changes anything else.
   */
  public void keep(Map<String, String> settings) throws IOException {
    Path half = directory.resolve(FOLDER + ".tmp");
    Durable.deleteTree(half);
    OwnerOnly.makeFolder(half);
    for (String name : List.of(MAIN, AUTO, HOSTS, USERS)) {
      Path file = directory.resolve(name);
      if (Files.isRegularFile(file)) {
        Durable.write(half.resolve(name), Files.readAllBytes(file));
      }
    }
    String lines =
        settings.entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue() + "\n")
            .collect(Collectors.joining());
    Durable.write(half.resolve(SETTINGS), lines);
    Durable.rename(half, kept);
  }

  /**
   * Rewrites {@code postgresql.conf} from the saved copy, with the settings of ALTER SYSTEM
   * appended.
   */
  public void restoreMain() throws IOException {
    write(directory.resolve(MAIN), merged(read(MAIN).orElse(""), read(AUTO).orElse("")));
  }

  /**
   * Restores the original files and removes those that Regent added. Can be repeated after an
   * interruption.
   */
  public void restoreOriginals() throws IOException {
    Durable.deleteTree(directory.resolve(AUTO + ".tmp")); // This directory blocked ALTER SYSTEM.
    for (String name : List.of(MAIN, AUTO, HOSTS, USERS)) {
      Path file = kept.resolve(name);
      if (Files.isRegularFile(file)) {
        Durable.write(directory.resolve(name), Files.readAllBytes(file));
      } else {
        Durable.delete(directory.resolve(name));
      }
    }
  }

  /**
   * Returns the text that {@link #restoreMain} would write, for a directory that has not been
   * adopted yet. Include paths are made absolute, so that the text can be stored anywhere.
   */
  public static String merged(Path directory) throws IOException {
    Path auto = directory.resolve(AUTO);
    return withPaths(
        merged(read(directory.resolve(MAIN)), Files.exists(auto) ? read(auto) : ""), directory);
  }

  private static String merged(String main, String auto) {
    return PLACE.matcher(main).replaceAll("# $0")
        + FROM_AUTO
        + auto.lines()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line + "\n")
            .collect(Collectors.joining());
  }

  /** Makes the relative paths of {@code include} directives absolute. */
  static String withPaths(String text, Path directory) {
    return INCLUDED.matcher(text).replaceAll("$1" + Matcher.quoteReplacement(directory + "/"));
  }

  /** The original settings that stay in effect; empty if the directory was not adopted. */
  Map<String, String> settings() throws IOException {
    Map<String, String> settings = new LinkedHashMap<>();
    read(SETTINGS)
        .orElse("")
        .lines()
        .map(line -> line.split("=", 2))
        .forEach(parts -> settings.put(parts[0], parts[1]));
    return settings;
  }

  /** The former pg_hba.conf; empty if the directory was not adopted. */
  Optional<String> hosts() throws IOException {
    return read(HOSTS);
  }

  /** The former pg_ident.conf. */
  String users() throws IOException {
    return read(USERS).orElse("");
  }

  /** Reads a configuration file as {@link #write} writes it. */
  public static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), BYTE_PRESERVING_CHARSET);
  }

  /** Like {@link #read}, but returns an empty text if the file does not exist. */
  static String readIfPresent(Path file) throws IOException {
    return Files.exists(file) ? read(file) : "";
  }

  /**
   * Converts text for {@link #write}, so that the text is written as UTF-8. Each character of the
   * result stands for one byte.
   */
  static String bytes(String text) {
    return new String(text.getBytes(StandardCharsets.UTF_8), BYTE_PRESERVING_CHARSET);
  }

  /** Replaces a configuration file, whose text may be of an unknown encoding. */
  static void write(Path file, String text) throws IOException {
    Durable.write(file, text.getBytes(BYTE_PRESERVING_CHARSET));
  }

  private Optional<String> read(String name) throws IOException {
    Path file = kept.resolve(name);
    return Files.isRegularFile(file) ? Optional.of(read(file)) : Optional.empty();
  }
}
