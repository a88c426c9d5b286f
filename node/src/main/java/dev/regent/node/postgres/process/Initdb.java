package dev.regent.node.postgres.process;

import dev.regent.node.postgres.api.PostgresException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Runs {@code initdb} so that the result depends on the machine as little as possible. */
public final class Initdb {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /**
   * The first version with the builtin locale provider. Text search uses it only from version 18
   * on.
   */
  private static final int BUILTIN_LOCALE_SINCE = 17;

  /**
   * The size of a WAL segment. Small, because a promotion writes a complete segment while clients
   * wait.
   */
  private static final int WAL_SEGMENT_MEGABYTES = 4;

  private final Commands commands;
  private final Path superuserFile;

  public Initdb(Commands commands, Path superuserFile) {
    this.commands = commands;
    this.superuserFile = superuserFile;
  }

  /**
   * Creates a database cluster that sorts text in byte order, so that indexes do not depend on a
   * standby's libc. Characters are classified by Unicode rules. Before version 17, that
   * classification needs the locale C.UTF-8 on every member. From version 17 on, only text search
   * needs that locale.
   */
  public void run(Path directory, int majorVersion) throws IOException, InterruptedException {
    List<String> own =
        majorVersion >= BUILTIN_LOCALE_SINCE
            ? List.of("--locale-provider=builtin", "--builtin-locale=C.UTF-8")
            : List.of();
    try {
      run(directory, own, "--lc-ctype=C.UTF-8");
    } catch (PostgresException e) {
      if (!String.valueOf(e.getMessage()).contains("invalid locale name")) {
        throw e;
      }
      run(directory, own); // The first attempt failed before it changed the directory.
    }
  }

  private void run(Path directory, List<String> own, String... letters)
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
    command.addAll(List.of(letters));
    commands.run(TIMEOUT, command);
  }
}
