package dev.regent.node.runtime;

import dev.regent.protocol.text.PasswordText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.regex.Pattern;

/**
 * The secrets that this process has read, so that it can remove them from the output of other
 * programs and libraries. A replaced secret stays known, because it may still be valid.
 */
public final class KnownSecrets {
  /** Appears in place of a secret. */
  public static final String HIDDEN = "(hidden)";

  /** Matches the end of the name of an option or a variable whose value is a secret. */
  public static final String NAME = "(?i:pass(?:word|wd|phrase)?|pwd|secrets?|token|key)";

  /**
   * Matches a password such as {@code postgres}. Replacing it would damage unrelated messages, from
   * which a reader could also infer it.
   */
  private static final Pattern COMMON_LINE = Pattern.compile(".{0,5}|[a-z]{6,11}");

  /** A program may quote only a part of a secret, or escape its special characters. */
  private static final Pattern PART = Pattern.compile("[A-Za-z0-9]{8,}");

  private static final Pattern COMMON_PART = Pattern.compile("[A-Za-z]{8,11}|\\d+");

  private static final int MAX_FILE_BYTES = 16_384;

  /** The longest text comes first, so that a secret is replaced before its parts are. */
  private static final Set<String> TEXTS =
      new ConcurrentSkipListSet<>(
          Comparator.comparingInt(String::length).reversed().thenComparing(text -> text));

  /** This is shorter than the time in which a program can start, read a file and print it. */
  private static final Duration REREAD_INTERVAL = Duration.ofMillis(10);

  private static final Set<Path> FOLDERS = ConcurrentHashMap.newKeySet();
  private static final Deadline NEXT_REREAD = Deadline.expired(REREAD_INTERVAL);

  static {
    Pattern variable = Pattern.compile("(PG|POSTGRES|AWS|AZURE|WAL).*" + NAME);
    System.getenv()
        .forEach(
            (name, value) -> {
              if (variable.matcher(name).matches()) {
                add(value);
              }
            });
  }

  private KnownSecrets() {}

  /** Remembers each line of a secret. */
  public static void add(String secret) {
    for (String line : PasswordText.withoutMark(secret).lines().map(String::strip).toList()) {
      if (!COMMON_LINE.matcher(line).matches()) {
        TEXTS.add(line);
      }
      addParts(line);
    }
  }

  /** Remembers the parts of a text that are too unusual to be words or numbers. */
  public static void addParts(String text) {
    PART.matcher(text)
        .results()
        .map(part -> part.group())
        .filter(COMMON_PART.asMatchPredicate().negate())
        .forEach(TEXTS::add);
  }

  /**
   * Remembers the content of every readable file in a directory of secrets, because the operator's
   * commands may read files that Regent does not use. Blocks.
   */
  public static void addFiles(Path folder) {
    FOLDERS.add(folder);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, Files::isRegularFile)) {
      for (Path file : files) {
        // An SFTP server's name and public keys are no secrets, and its errors must name it.
        boolean isPublic = file.toString().endsWith("-known-hosts");
        if (!isPublic && Files.isReadable(file) && Files.size(file) <= MAX_FILE_BYTES) {
          add(new String(Files.readAllBytes(file), StandardCharsets.UTF_8));
        }
      }
    } catch (IOException | DirectoryIteratorException e) {
      // The code that needs one of these files reports the failure.
    }
  }

  /**
   * Like {@link #hide}, for the output of a program that may have read a secret's file since it was
   * last changed. Blocks.
   */
  public static String hideInOutput(String text) {
    if (NEXT_REREAD.hasPassed()) {
      FOLDERS.forEach(KnownSecrets::addFiles);
      NEXT_REREAD.renew();
    }
    return hide(text);
  }

  /** Returns the text with {@link #HIDDEN} in place of every known secret. */
  public static String hide(String text) {
    String cleared = text;
    for (String secret : TEXTS) {
      cleared = cleared.replace(secret, HIDDEN);
    }
    return cleared;
  }
}
