package dev.regent.node.addon.backup.repository;

import dev.regent.node.disk.Folders;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.syntax.Quoted;
import dev.regent.protocol.values.MemberId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Settings of the backups that Regent takes with pgBackRest.
 *
 * @param node the member's other settings
 * @param repository empty if Regent does not manage backups
 * @param isReadOnly whether the repository belongs to another cluster, and is used only for
 *     restores
 * @param stanza the cluster's name in the repository
 * @param program the path or name of the {@code pgbackrest} program
 * @param port the port of this member's pgBackRest server; 0 for any free port
 * @param options the operator's pgBackRest options, which override the generated ones
 * @param isSecond whether these are the settings of the second repository. It has its own
 *     pgBackRest configuration, in which it is {@code repo1}, and its own locks
 * @param second the settings of the second repository; empty if there is none, or if this is that
 *     repository
 */
@RecordBuilder
public record BackupSettings(
    NodeSettings node,
    Optional<Location> repository,
    boolean isReadOnly,
    String stanza,
    int retentionDays,
    Schedule schedule,
    String program,
    int port,
    Map<String, String> options,
    boolean isSecond,
    Optional<BackupSettings> second) {

  /** The generated configuration of the node and of {@code archive_command}. */
  public static final String NODE_FILE = "pgbackrest.conf";

  /** The generated configuration of commands such as {@code regent backup}. */
  public static final String COMMAND_FILE = "command.conf";

  /** The generated configuration of pgBackRest's TLS server. */
  public static final String SERVER_FILE = "server.conf";

  /** The prefix of the second repository's files, both the generated ones and its secrets. */
  public static final String SECOND = "second-";

  /** The options that describe the first repository, or how PostgreSQL archives to it. */
  private static final Pattern FIRST_ONLY =
      Pattern.compile("(repo|retention-|archive-|lock-path).*");

  private static final String VARIABLE_PREFIX = "PGBACKREST_";

  /** The default of {@code regent.postgres.backup-overdue-after}. */
  private static final Duration DEFAULT_OVERDUE = Duration.ofDays(8);

  public BackupSettings {
    options = Map.copyOf(options);
  }

  /** Returns these settings, and those of the second repository if there is one. */
  public List<BackupSettings> all() {
    return Stream.concat(Stream.of(this), second.stream()).toList();
  }

  /** Returns the command line that runs a command, such as {@code backup}, on this repository. */
  public String command(String words) {
    return "regent " + words + (isSecond ? " --repository second" : "");
  }

  /** Returns the name that a file has for this repository. */
  public String fileName(String name) {
    return isSecond ? SECOND + name : name;
  }

  /**
   * Whether only the primary can take backups. pgBackRest cannot use a remote database and an
   * arbiter's repository in one command. A standby's backup to the second repository would hold the
   * lock of the first, because the primary's pgBackRest server has only one lock directory.
   */
  public boolean requiresPrimary() {
    return isOnArbiter() || isSecond;
  }

  /** Whether an arbiter holds the repository. */
  public boolean isOnArbiter() {
    return repository.filter(Location.OnMember.class::isInstance).isPresent();
  }

  /** Whether Regent archives this cluster's WAL and takes its backups. */
  public boolean takesBackups() {
    return repository.isPresent() && !isReadOnly;
  }

  /** Returns the operator's value of a pgBackRest option. The environment takes precedence. */
  public Optional<String> option(String name) {
    String variable = VARIABLE_PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_');
    return Optional.ofNullable(System.getenv(variable))
        .filter(value -> !withholds(variable))
        .or(() -> Optional.ofNullable(options.get(name)));
  }

  /** Whether pgBackRest must not see this variable, which would override the generated file. */
  boolean withholds(String variable) {
    return isSecond
        && variable.startsWith(VARIABLE_PREFIX)
        && !isInherited(
            variable
                .substring(VARIABLE_PREFIX.length())
                .toLowerCase(Locale.ROOT)
                .replace('_', '-'));
  }

  /** Whether an option of the first repository also applies to the second. */
  static boolean isInherited(String option) {
    return !FIRST_ONLY.matcher(option).matches();
  }

  /** Whether several WAL segments are uploaded at a time. */
  boolean archivesInParallel() {
    return isSecond || option("archive-async").equals(Optional.of("y"));
  }

  /** Whether pgBackRest discards WAL that it cannot archive, before the disk is full. */
  public boolean discardsWal() {
    return option("archive-push-queue-max").isPresent();
  }

  /**
   * Returns the age at which the last backup is overdue. Returns empty if {@code
   * regent.postgres.backup-overdue-after} applies, because the operator has changed that setting or
   * has turned off the schedule.
   */
  public Optional<Duration> overdueAfter() {
    return schedule
        .allowedDelay()
        .flatMap(delay -> schedule.interval().map(delay::plus))
        .filter(limit -> node.postgres().backupOverdue().equals(DEFAULT_OVERDUE));
  }

  /** Where the repository is. */
  public sealed interface Location {
    /** A directory that every data member has mounted at the same path. */
    record Directory(Path path) implements Location {
      @Override
      public String toString() {
        return path.toString();
      }
    }

    /** A directory on an arbiter's machine. */
    record OnMember(MemberId member, Path path) implements Location {
      @Override
      public String toString() {
        return member.name() + ":" + path;
      }
    }

    /**
     * A bucket in an S3-compatible store.
     *
     * @param endpoint the store's {@code host[:port]}; empty for Amazon S3
     */
    record Bucket(String name, String path, Optional<String> endpoint, String region)
        implements Location {
      @Override
      public String toString() {
        return "s3://" + name + path;
      }
    }

    /** A directory on an SFTP server. */
    record Sftp(String user, String host, int port, String path) implements Location {
      public static final int DEFAULT_PORT = 22;

      @Override
      public String toString() {
        return "sftp://%s@%s%s%s"
            .formatted(user, host, port == DEFAULT_PORT ? "" : ":" + port, path);
      }
    }

    /**
     * A container in Azure Blob Storage.
     *
     * @param endpoint the service's {@code host[:port]}; empty for Azure's public cloud
     */
    record Azure(String account, String container, String path, Optional<String> endpoint)
        implements Location {
      @Override
      public String toString() {
        return "azure://" + account + "/" + container + path;
      }
    }
  }

  /**
   * When backups are taken and verified.
   *
   * @param startTime the time of day, in UTC, from which the intervals are counted
   * @param interval the time between backups; empty if none are scheduled
   * @param verifyInterval the time between restore tests; empty if none are scheduled
   */
  public record Schedule(
      LocalTime startTime,
      Optional<Duration> interval,
      Duration fullInterval,
      Optional<Duration> verifyInterval) {
    private static final Duration MIN_OVERDUE = Duration.ofMinutes(5);
    private static final Duration MAX_DELAY = Duration.ofDays(1);
    private static final Duration MAX_STALL = Duration.ofHours(1);

    /** Returns how late a scheduled backup may be before that is reported. */
    public Optional<Duration> allowedDelay() {
      return interval.map(
          it ->
              Collections.min(
                  List.of(MAX_DELAY, Collections.max(List.of(it, MIN_OVERDUE.minus(it))))));
    }

    /** Returns how long a backup or a restore may make no progress before it is canceled. */
    Duration stallLimit() {
      return interval
          .map(it -> it.multipliedBy(5))
          .filter(limit -> limit.compareTo(MAX_STALL) < 0)
          .orElse(MAX_STALL);
    }
  }

  /** Returns the directory for pgBackRest's configuration and locks, and for restored copies. */
  public Path folder() {
    Path data = node.postgres().dataDirectory();
    return data.resolveSibling(data.getFileName() + ".backup");
  }

  /** Returns the file that makes pgBackRest refuse to write to the stanza, while it exists. */
  public Path stopFile() {
    return locks().resolve(stanza + ".stop");
  }

  /** Whether this member has the lock file of a backup, which a killed one leaves behind. */
  public boolean isBackupRunning() {
    return Folders.names(locks()).anyMatch(name -> name.startsWith(stanza + "-backup"));
  }

  Path locks() {
    return folder().resolve(fileName("locks"));
  }

  /** Returns the pgBackRest configuration file that the node generates. */
  public Path configurationFile() {
    return folder().resolve(fileName(NODE_FILE));
  }

  /** Quotes a word for the shell, unless it consists of harmless characters. */
  public static String quoted(String word) {
    return word.matches("[\\w./=:@+-]+") ? word : Quoted.shellWord(word);
  }
}
