package dev.regent.node.instance.process;

import dev.regent.core.values.PostgresMessage;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs {@code initdb} so that the result depends on the machine as little as possible. */
public record Initdb(Commands commands, Path superuserFile) {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * The first version with the builtin locale provider. Text search uses it only from version 18
   * on.
   */
  private static final int BUILTIN_LOCALE_SINCE = 17;

  /**
   * The size of a WAL segment. It is smaller than PostgreSQL's default of 16 MB, because a
   * promotion writes a complete segment while clients wait.
   */
  private static final int WAL_SEGMENT_MEGABYTES = 4;

  /**
   * Matches the {@code initdb} options for directories and for the superuser. The operator cannot
   * set them, because Regent has to control them.
   */
  private static final Pattern RESERVED =
      Pattern.compile("-[DUWX].*|--(pgdata|username|pwfile|pwprompt|waldir)(=.*)?");

  /**
   * Matches options that determine {@code lc_ctype}, and encodings that C.UTF-8 does not support.
   */
  private static final Pattern CHARACTER_TYPE =
      Pattern.compile(
          " --(locale[= ]|no-locale|lc-ctype)| (-E ?+|--encoding[= ])(?!(?i:utf-?8|unicode) )");

  /** Matches the other options that choose a collation or its provider. */
  private static final Pattern COLLATION =
      Pattern.compile(" --(locale-provider|lc-collate|icu-|builtin-)");

  /**
   * Creates a database cluster that sorts text in byte order, so that indexes do not depend on a
   * standby's libc. Characters are classified by Unicode rules. Before version 17, that
   * classification needs the locale C.UTF-8 on every member. From version 17 on, only text search
   * needs that locale.
   *
   * @param arguments the operator's own arguments, which override those of Regent
   */
  public void run(Path directory, int majorVersion, List<String> arguments)
      throws IOException, InterruptedException {
    Optional<String> reserved = arguments.stream().filter(RESERVED.asMatchPredicate()).findFirst();
    if (reserved.isPresent()) {
      throw new PostgresException(
          "POSTGRES_INITDB_ARGS contains %s, which Regent does not support: remove it"
              .formatted(reserved.get()));
    }
    if (contains(arguments, CHARACTER_TYPE)) {
      run(directory, List.of(), arguments);
      return;
    }
    List<String> own =
        majorVersion >= BUILTIN_LOCALE_SINCE && !contains(arguments, COLLATION)
            ? List.of("--locale-provider=builtin", "--builtin-locale=C.UTF-8")
            : List.of();
    try {
      run(
          directory,
          Stream.concat(own.stream(), Stream.of("--lc-ctype=C.UTF-8")).toList(),
          arguments);
    } catch (PostgresException e) {
      if (!PostgresMessage.LOCALE_NAME_INVALID.isIn(ProgramFailedException.outputOf(e))) {
        throw e;
      }
      run(directory, own, arguments); // The first attempt failed before it changed the directory.
    }
  }

  private static boolean contains(List<String> arguments, Pattern option) {
    return option.matcher(" " + String.join(" ", arguments) + " ").find();
  }

  private void run(Path directory, List<String> own, List<String> arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "initdb",
                "--pgdata=" + directory,
                "--username=postgres",
                "--pwfile=" + superuserFile,
                "--data-checksums",
                "--wal-segsize=" + WAL_SEGMENT_MEGABYTES,
                "--encoding=UTF8",
                "--locale=C",
                "--auth-local=peer",
                "--auth-host=scram-sha-256"));
    command.addAll(own);
    command.addAll(arguments);
    commands.run(TIMEOUT, command);
  }
}
