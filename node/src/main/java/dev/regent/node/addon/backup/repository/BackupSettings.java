package dev.regent.node.addon.backup.repository;

import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Map;
import java.util.Optional;

/**
 * Settings of the backups that Regent takes with pgBackRest.
 *
 * @param node the member's other settings
 * @param repository empty if Regent does not manage backups
 * @param stanza the cluster's name in the repository
 * @param program the path or name of the {@code pgbackrest} program
 * @param port the port of this member's pgBackRest server; 0 for any free port
 * @param options the operator's pgBackRest options, which override the generated ones
 */
public record BackupSettings(
    NodeSettings node,
    Optional<Location> repository,
    String stanza,
    int retentionDays,
    Schedule schedule,
    String program,
    int port,
    Map<String, String> options) {

  public BackupSettings {
    options = Map.copyOf(options);
  }

  /**
   * Whether an arbiter holds the repository. Only the primary can then take backups, because
   * pgBackRest cannot use a remote database and a remote repository host in one command.
   */
  public boolean isOnArbiter() {
    return repository.filter(Location.OnMember.class::isInstance).isPresent();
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
      Optional<Duration> verifyInterval) {}

  /** Returns the directory for pgBackRest's configuration and locks, and for restored copies. */
  public Path folder() {
    Path data = node.postgres().dataDirectory();
    return data.resolveSibling(data.getFileName() + ".backup");
  }

  /** Returns the pgBackRest configuration file that the node generates. */
  public Path configurationFile() {
    return folder().resolve("pgbackrest.conf");
  }

  /** Quotes a word for the shell, unless it consists of harmless characters. */
  public static String quoted(String word) {
    return word.matches("[\\w./=:@+-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
