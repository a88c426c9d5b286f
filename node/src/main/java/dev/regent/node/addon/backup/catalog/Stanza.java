package dev.regent.node.addon.backup.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What {@code pgbackrest info} reports about the cluster's part of the repository.
 *
 * @param systems the stanza's database systems, keyed by pgBackRest's database ID; empty if the
 *     stanza does not exist. A system appears twice if the cluster returned to it by rolling back
 *     an upgrade
 * @param backups the backups, oldest first
 * @param segmentSize the size of a WAL segment in bytes
 */
public record Stanza(
    NavigableMap<Integer, ArchivedSystem> systems, List<Backup> backups, int segmentSize) {
  public static final String TABLESPACE_CREATED = "regent-tablespace-created";
  public static final String VERIFIED_AT = "regent-verified-at";
  public static final String VERIFIED_MILLIS = "regent-verified-millis";
  public static final String VERIFY_RESULT = "regent-verify-result";
  public static final String PASSED = "ok";

  private static final int USUAL_SEGMENT_SIZE = 16 << 20;

  /** Whether the stanza has been created. */
  public boolean exists() {
    return !systems.isEmpty();
  }

  /** Returns the only system whose WAL and backups the stanza currently accepts. */
  public Optional<ArchivedSystem> current() {
    return exists() ? Optional.of(systems.lastEntry().getValue()) : Optional.empty();
  }

  /**
   * Whether a segment would become unreadable if this system archived it a second time. A system
   * that returns to the stanza gets a new archive ID. {@code archive-get} rejects identical copies
   * of a segment in two archives if their IDs differ in length, such as 9 and 11.
   */
  public boolean rejectsSecondCopies(ArchivedSystem system) {
    if (!systems.containsValue(system)) {
      return false;
    }
    int active = systems.lastKey() + (current().equals(Optional.of(system)) ? 0 : 1);
    return systems.entrySet().stream()
        .anyMatch(it -> it.getValue().equals(system) && digits(it.getKey()) < digits(active));
  }

  private static int digits(int id) {
    return Integer.toString(id).length();
  }

  /**
   * Whether a backup is replayed with WAL from a later archive, because its system has returned to
   * the stanza. {@code pgbackrest expire} would delete that WAL, because it keeps only the WAL that
   * follows a full backup of the same archive.
   */
  public boolean hasBackupAcrossArchives() {
    return backups.stream()
        .anyMatch(it -> systems.tailMap(it.archiveId(), false).containsValue(it.system()));
  }

  /**
   * Returns the restore test of the newest tested backup. The order of the backups decides, because
   * the time of a test may be from a wrong clock.
   */
  public Optional<Backup.Verification> lastVerification() {
    return backups.stream()
        .flatMap(backup -> backup.verification().stream())
        .reduce((earlier, later) -> later);
  }

  /**
   * Returns the most recent restore test if it failed. No backup may expire then, because an older
   * one may be the only good backup.
   */
  public Optional<Backup.Verification> unresolvedFailure() {
    return lastVerification().filter(verification -> verification.failure().isPresent());
  }

  /** Returns the most recent restore test that passed. */
  public Optional<Backup.Verification> lastPassedVerification() {
    return backups.stream()
        .flatMap(backup -> backup.verification().stream())
        .filter(verification -> verification.failure().isEmpty())
        .reduce((earlier, later) -> later);
  }

  /** Builds a stanza from the output of {@code pgbackrest info}, one backup at a time. */
  public static final class Parser {
    /** pgBackRest lists the systems after the backups, so a backup gets its system later. */
    private static final ArchivedSystem UNKNOWN = new ArchivedSystem("", 0);

    private final List<Backup> backups = new ArrayList<>();
    private int segmentSize = USUAL_SEGMENT_SIZE;

    public void add(JsonNode backup) {
      // An offline backup has no WAL position, so it cannot be the base of a recovery.
      if (isInFirstRepository(backup.path("database")) && backup.at("/lsn/start").isTextual()) {
        backups.add(backup(backup, UNKNOWN));
        segmentSize = segmentSize(backup.at("/archive/start").asText(), backups.getLast());
      }
    }

    /** Completes the stanza with the other fields of the output. */
    public Stanza finish(JsonNode stanza) {
      NavigableMap<Integer, ArchivedSystem> systems = new TreeMap<>();
      for (JsonNode db : stanza.path("db")) {
        if (isInFirstRepository(db)) {
          systems.put(
              db.path("id").asInt(),
              new ArchivedSystem(db.path("system-id").asText(), db.path("version").asInt()));
        }
      }
      List<Backup> known =
          backups.stream()
              .flatMap(it -> Stream.ofNullable(systems.get(it.archiveId())).map(it::withSystem))
              .toList();
      return new Stanza(systems, known, segmentSize);
    }
  }

  private static boolean isInFirstRepository(JsonNode node) {
    return node.path("repo-key").asInt(1) == 1;
  }

  private static Backup backup(JsonNode backup, ArchivedSystem system) {
    return new Backup(
        backup.path("label").asText(),
        backup.path("type").asText(),
        system,
        backup.at("/database/id").asInt(),
        Instant.ofEpochSecond(backup.at("/timestamp/start").asLong()),
        // pgBackRest truncates the time, but the backup may contain commits from that second.
        Instant.ofEpochSecond(backup.at("/timestamp/stop").asLong() + 1),
        Integer.parseUnsignedInt(backup.at("/archive/start").asText(), 0, 8, 16),
        Lsn.parse(backup.at("/lsn/start").asText()),
        Lsn.parse(backup.at("/lsn/stop").asText()),
        backup.at("/info/size").asLong(),
        backup.at("/info/repository/delta").asLong(),
        backup.path("error").asBoolean(),
        verification(backup.path("annotation")),
        time(backup.path("annotation").path(TABLESPACE_CREATED)));
  }

  private static Optional<Instant> time(JsonNode annotation) {
    try {
      return Optional.of(Instant.parse(annotation.asText()));
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }

  private static Optional<Backup.Verification> verification(JsonNode annotations) {
    return time(annotations.path(VERIFIED_AT))
        .map(
            time ->
                new Backup.Verification(
                    time,
                    Duration.ofMillis(annotations.path(VERIFIED_MILLIS).asLong()),
                    Optional.of(annotations.path(VERIFY_RESULT).asText())
                        .filter(result -> !result.equals(PASSED))));
  }

  /**
   * Derives the WAL segment size from the backup's start LSN and the name of its first segment.
   * Each possible size is tried until the LSN lies within the named segment.
   */
  private static int segmentSize(String name, Backup backup) {
    long position = backup.startLsn().value();
    if (WalSegment.named(name, USUAL_SEGMENT_SIZE).number() != position / USUAL_SEGMENT_SIZE) {
      for (int size = 1 << 20; size > 0; size <<= 1) {
        if (WalSegment.named(name, size).number() == position / size) {
          return size;
        }
      }
    }
    return USUAL_SEGMENT_SIZE;
  }
}
