package dev.regent.node.postgres.config;

import dev.regent.node.postgres.values.WalUsage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds the {@code archive_command} that Regent gives to PostgreSQL. It is a shell wrapper around
 * the {@code archive_command} and {@code restore_command} that the operator configured.
 */
public final class ArchiveCommand {
  static final String ARCHIVE = "archive_command";
  static final String RESTORE = "restore_command";

  /**
   * While this file exists, the wrapper does not send pgBackRest a file that the archive already
   * has. The path is relative to the data directory.
   */
  public static final String COMPARE_FIRST = "pg_wal/regent.compare-first";

  /**
   * The file that the wrapper touches when pgBackRest reports a segment as archived although it has
   * discarded it. The path is relative to the data directory.
   */
  public static final String DISCARDED = "pg_wal/regent.dropped";

  /**
   * The temporary file into which the wrapper restores an archived file to compare it. The path is
   * relative to the data directory, where PostgreSQL runs the command.
   */
  private static final String FETCHED = "pg_wal/regent.archived";

  /**
   * The value that replaces {@code %r} in {@code restore_command}. It names the oldest WAL file
   * that is still needed; all zeros means that every file is needed.
   */
  private static final String OLDEST = "0".repeat(24);

  /**
   * PostgreSQL 15 runs only this many bytes of the command, after it has inserted the file name.
   */
  private static final int LONGEST_ON_15 = 1023;

  /** A backup history file has the longest name of all archived files. */
  private static final String LONGEST_FILE = OLDEST + ".00000000.backup";

  private static final Pattern COMMENT = Pattern.compile("(^|[\\s;&|()])#");

  /** Matches the program name of a shell command, after any variable assignments. */
  private static final Pattern PROGRAM =
      Pattern.compile("\\s*(?:\\w+=\\S*\\s+)*([\\w.+/-]+)(?:\\s.*)?", Pattern.DOTALL);

  private static final Set<String> SHELL_KEYWORDS =
      Set.of(
          ".", "case", "cd", "command", "eval", "exec", "export", "for", "if", "set", "trap",
          "umask", "until", "while");

  private ArchiveCommand() {}

  /**
   * Checks that the first program in a shell command is installed on this machine.
   *
   * @return the program's name if it is missing; empty if it is installed or cannot be checked, for
   *     example because the command begins with a shell keyword or a relative path
   */
  public static Optional<String> missingProgram(String command) {
    Matcher words = PROGRAM.matcher(command);
    if (!words.matches() || SHELL_KEYWORDS.contains(words.group(1))) {
      return Optional.empty();
    }
    String program = words.group(1);
    Stream<String> places =
        program.contains("/")
            ? Stream.of("")
            : Stream.of(
                Objects.requireNonNullElse(System.getenv("PATH"), "/usr/bin:/bin").split(":"));
    boolean isRelative = program.contains("/") && !program.startsWith("/");
    return isRelative || places.anyMatch(place -> Files.isExecutable(Path.of(place, program)))
        ? Optional.empty()
        : Optional.of(program);
  }

  /**
   * Wraps the operator's {@code archive_command} so that archiving is idempotent, because a new
   * primary may archive a file for the second time. If the operator's command fails, the wrapper
   * fetches the file with {@code restore_command}, and succeeds if the archived file has the same
   * content. An empty history file only reserves a timeline number, so it never replaces a file in
   * the archive.
   *
   * <p>Returns empty unless both {@code archive_command} and {@code restore_command} are set.
   *
   * @throws IllegalArgumentException if a setting contains a shell comment, which would hide the
   *     rest of the wrapper
   */
  static Optional<String> of(Map<String, String> own) {
    return idempotent(own, "( %s )"::formatted);
  }

  private static Optional<String> idempotent(Map<String, String> own, UnaryOperator<String> inner) {
    String archive = value(ARCHIVE, own);
    String restore = restore(own);
    if (archive.isEmpty() || restore.isEmpty()) {
      return Optional.empty();
    }
    for (String command : List.of(archive, restore)) {
      if (COMMENT.matcher(command).find()) {
        throw new IllegalArgumentException(
            "PostgreSQL's settings %s and %s must not contain a shell comment: remove it from %s"
                .formatted(ARCHIVE, RESTORE, command.equals(archive) ? ARCHIVE : RESTORE));
      }
    }
    String fetch = restore.replace("%p", FETCHED);
    String compareFirst =
        restore.contains("archive-get")
            ? "{ test -e %s && regent_fetch && cmp -s %%p %s; } || "
                .formatted(COMPARE_FIRST, FETCHED)
            : "";
    return Optional.of(
        ("trap \"rm -f %3$s\" 0; regent_fetch() { rm -f %3$s; ( %1$s ); }; { test ! -s %%p && regent_fetch; }"
                + " || %2$s || { test -s pg_wal/archive_status/%%f.ready && regent_fetch && cmp -s %%p %3$s; }")
            .formatted(fetch, compareFirst + inner.apply(archive), FETCHED));
  }

  /**
   * Returns the wrapped {@code archive_command} to give to PostgreSQL. Returns empty if the
   * operator's setting is used without a wrapper.
   *
   * <p>The full wrapper makes archiving idempotent and captures the command's output. PostgreSQL 15
   * truncates a long command. If the full wrapper is too long for that version, a wrapper with only
   * one of the two features is used, preferably the idempotent one.
   */
  static Optional<String> forServer(Map<String, String> own, int majorVersion) {
    Optional<String> capturingOnly =
        Optional.of(archive(own))
            .filter(command -> !command.isEmpty() && !COMMENT.matcher(command).find())
            .map(ArchiveCommand::capturing);
    return Stream.of(
            idempotent(own, ArchiveCommand::notingDiscards),
            idempotent(own, ArchiveCommand::capturing),
            of(own),
            capturingOnly)
        .flatMap(Optional::stream)
        .filter(command -> fits(command, majorVersion))
        .findFirst();
  }

  /** Whether the wrapper that {@link #forServer} chooses makes archiving idempotent. */
  static boolean isIdempotent(Map<String, String> own, int majorVersion) {
    return of(own).filter(command -> fits(command, majorVersion)).isPresent();
  }

  private static boolean fits(String command, int majorVersion) {
    return majorVersion > 15 || expandedLength(command) <= LONGEST_ON_15;
  }

  private static int expandedLength(String command) {
    String expanded = command.replace("%p", "pg_wal/%f").replace("%f", LONGEST_FILE);
    return expanded.getBytes(StandardCharsets.UTF_8).length;
  }

  /**
   * Wraps a command so that its output goes to PostgreSQL's log and, if the command fails, also to
   * a file. The wrapper collects the output in a shell variable, so that a full disk cannot stop
   * archiving. The variables have short names because of {@link #LONGEST_ON_15}.
   */
  private static String capturing(String command) {
    return capturing(command, "");
  }

  private static String capturing(String command, String afterwards) {
    return ("( o=$( ( %s ) 2>&1 ); s=$?; test -z \"$o\" || echo \"$o\" >&2;%s"
            + " test $s = 0 || echo \"exit status $s: $o\" >%s; exit $s )")
        .formatted(command, afterwards, WalUsage.ARCHIVE_ERROR);
  }

  /**
   * Like {@link #capturing(String)}, but also looks for pgBackRest's warning about discarded WAL.
   */
  private static String notingDiscards(String command) {
    return capturing(
        command,
        command.contains("archive-push")
            ? " case $o in *dropped*) touch %s;; esac;".formatted(DISCARDED)
            : "");
  }

  /** The operator's {@code restore_command}; empty if there is none. */
  static String restore(Map<String, String> own) {
    return value(RESTORE, own).replace("%r", OLDEST);
  }

  /** The operator's {@code archive_command}; empty if there is none. */
  static String archive(Map<String, String> own) {
    return value(ARCHIVE, own);
  }

  private static String value(String name, Map<String, String> own) {
    Map<String, String> anyCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    anyCase.putAll(own);
    return anyCase.getOrDefault(name, "").strip();
  }
}
