package dev.regent.node.instance;

import dev.regent.node.instance.copy.ProgramBaseBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Wrappers around PostgreSQL's programs that misbehave at a chosen moment. */
public final class OddBinaries {
  private OddBinaries() {}

  /**
   * Returns binaries that are killed after this many lines of SQL in single-user mode, over all
   * runs.
   */
  public static Path dyingAfter(int lines, TestMember member) throws IOException {
    Path binaries = folder(member);
    Path left = binaries.resolve("left");
    Files.writeString(left, lines + "\n");
    return script(
        binaries,
        """
        case "$*" in *--single*) ;; *) exec %1$s/postgres "$@" ;; esac
        left=$(cat %2$s); sql=$(cat); lines=$(printf '%%s\\n' "$sql" | wc -l)
        if [ "$lines" -le "$left" ]; then
          echo $((left - lines)) >%2$s
          printf '%%s\\n' "$sql" | %1$s/postgres "$@"
        else
          { printf '%%s\\n' "$sql" | head -n "$left"; echo "copy (select 1) to program 'kill -9 \\$PPID'"; } |
            %1$s/postgres "$@"
        fi
        """
            .formatted(member.settings.binaries(), left));
  }

  /** Returns binaries that are killed when they start to replay a standby's missing WAL. */
  public static Path dyingAtReplay(TestMember member) throws IOException {
    return script(
        folder(member),
        """
        case "$*" in *regent.replay.conf) kill -9 $$ ;; esac
        exec %s/postgres "$@"
        """
            .formatted(member.settings.binaries()));
  }

  /** Returns binaries that read the given file instead of pg_hba.conf. */
  public static Path readingHosts(Path file, TestMember member) throws IOException {
    return script(
        folder(member),
        """
        case "$1" in -D) exec %1$s/postgres "$@" -c hba_file=%2$s ;; esac
        exec %1$s/postgres "$@"
        """
            .formatted(member.settings.binaries(), file));
  }

  /** Returns binaries that create databases with WAL segments of this size. */
  public static Path withSegmentsOf(int megabytes, TestMember member) throws IOException {
    Path binaries =
        script(folder(member), "exec %s/postgres \"$@\"".formatted(member.settings.binaries()));
    return script(
        binaries,
        "initdb",
        "exec %s/initdb --wal-segsize=%d \"$@\"".formatted(member.settings.binaries(), megabytes));
  }

  /** Returns binaries whose base backups take several seconds. */
  public static Path copyingSlowly(TestMember member) throws IOException {
    return copying(member, "exec %s/pg_basebackup --max-rate=8M \"$@\"");
  }

  /** Creates binaries whose base backups hang after they have begun, until that file exists. */
  public static Path copyingInTwoSteps(TestMember member, Path on) throws IOException {
    return copying(
        member,
        """
        %%s/pg_basebackup "$@" &
        until [ -e %s/base ]; do :; done
        kill -STOP $!
        until [ -e %s ]; do sleep 0.05; done
        kill -CONT $!
        wait $!"""
            .formatted(member.settings.dataDirectory().resolveSibling("data.regent/clone"), on));
  }

  /** Returns binaries whose base backups copy all files, but end only when they are cancelled. */
  public static Path copyingUntilCancelled(TestMember member) throws IOException {
    return copying(member, "%s/pg_basebackup \"$@\" && sleep 600");
  }

  /** Returns binaries whose rewinds complete, create this file, and then hang until cancelled. */
  public static Path rewindingUntilCancelled(TestMember member, Path done) throws IOException {
    return script(
        copying(member, "exec %s/pg_basebackup \"$@\""),
        "pg_rewind",
        "%s/pg_rewind \"$@\" && touch %s && sleep 600".formatted(member.settings.binaries(), done));
  }

  /** Returns binaries whose flushes stop the source, and then fail. */
  public static Path failingToFlush(TestMember member, TestMember source) throws IOException {
    return script(
        copying(member, "exec %s/pg_basebackup \"$@\""),
        "initdb",
        "%s/pg_ctl stop --mode=immediate -D %s; exit 1"
            .formatted(member.settings.binaries(), source.settings.dataDirectory()));
  }

  /**
   * Returns binaries of which one program does not start while a file exists, like a program that a
   * large database keeps busy. The program creates a file with the suffix {@code .reached} when it
   * waits.
   *
   * @param arguments a shell pattern for the runs that wait
   */
  public static Path holding(String program, String arguments, Path hold, TestMember member)
      throws IOException {
    Path binaries = copying(member, "exec %s/pg_basebackup \"$@\"");
    Files.createFile(hold);
    return script(
        binaries,
        program,
        """
        case "$*" in %1$s) touch %2$s.reached; while [ -e %2$s ]; do sleep 0.05; done ;; esac
        exec %3$s/%4$s "$@"
        """
            .formatted(arguments, hold, member.settings.binaries(), program));
  }

  private static Path copying(TestMember member, String lines) throws IOException {
    Path binaries =
        script(folder(member), "exec %s/postgres \"$@\"".formatted(member.settings.binaries()));
    for (String program : List.of("initdb", "pg_receivewal", "pg_rewind", "psql")) {
      script(binaries, program, "exec %s/%s \"$@\"".formatted(member.settings.binaries(), program));
    }
    return script(binaries, ProgramBaseBackup.PROGRAM, lines.formatted(member.settings.binaries()));
  }

  private static Path folder(TestMember member) throws IOException {
    return Files.createDirectories(member.settings.dataDirectory().resolveSibling("odd"));
  }

  private static Path script(Path binaries, String lines) throws IOException {
    return script(binaries, "postgres", lines);
  }

  private static Path script(Path binaries, String program, String lines) throws IOException {
    Path script = Files.writeString(binaries.resolve(program), "#!/bin/sh\n" + lines);
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    return binaries;
  }
}
