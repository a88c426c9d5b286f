package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notes in the repository when a tablespace was created. A restore cannot replay that, so the times
 * from then to the end of the next backup must not be offered. Not thread-safe.
 */
final class NewTablespaces {
  private static final Logger LOG = LoggerFactory.getLogger(NewTablespaces.class);

  /** The OIDs of the tablespaces in a backup, by the backup's label. */
  private final Map<String, Set<String>> inBackup = new HashMap<>();

  /**
   * Annotates the last backup that lacks each of the primary's tablespaces.
   *
   * @param links when the link of each tablespace was created, by OID
   * @return the stanza with the new annotations
   */
  Stanza annotate(Repository repository, Stanza stanza, Map<String, Instant> links)
      throws IOException, InterruptedException {
    inBackup.keySet().retainAll(stanza.backups().stream().map(Backup::label).toList());
    Map<String, Instant> earliest = new HashMap<>();
    for (Map.Entry<String, Instant> link : links.entrySet()) {
      lastWithout(repository, stanza, link.getKey(), link.getValue())
          .filter(backup -> backup.tablespaceCreated().isEmpty())
          .ifPresent(
              it -> earliest.merge(it.label(), link.getValue(), (a, b) -> a.isBefore(b) ? a : b));
    }
    try {
      for (Map.Entry<String, Instant> each : earliest.entrySet()) {
        String annotation =
            "--annotation=%s=%s".formatted(Stanza.TABLESPACE_CREATED, each.getValue());
        repository.pgBackRest().run(List.of("annotate", "--set=" + each.getKey(), annotation));
      }
    } catch (BackupException e) {
      // The next read tries again. The failure must not prevent the backup that closes the gap.
      if (!Kind.LOCKED.matches(e)) {
        LOG.warn("cannot record the gap after CREATE TABLESPACE: {}", Failures.describe(e));
      }
      return stanza;
    }
    return earliest.isEmpty() ? stanza : repository.stanza();
  }

  /** Whether the newest backup lacks a tablespace that exists, or that has existed since. */
  boolean isAnyMissing(Repository repository, Stanza stanza, Set<String> current)
      throws IOException, InterruptedException {
    if (stanza.backups().isEmpty()) {
      return false;
    }
    Backup newest = stanza.backups().getLast();
    return newest.tablespaceCreated().isPresent()
        || (!current.isEmpty() && !in(repository, newest).containsAll(current));
  }

  /** A backup's start is rounded down, so the last candidate may have begun after the creation. */
  private Optional<Backup> lastWithout(
      Repository repository, Stanza stanza, String oid, Instant created)
      throws IOException, InterruptedException {
    List<Backup> candidates =
        stanza.backups().reversed().stream()
            .filter(it -> stanza.current().equals(Optional.of(it.system())))
            .filter(it -> !it.start().isAfter(created))
            .limit(2)
            .toList();
    for (Backup backup : candidates) {
      if (!in(repository, backup).contains(oid)) {
        return Optional.of(backup);
      }
    }
    return Optional.empty();
  }

  private Set<String> in(Repository repository, Backup backup)
      throws IOException, InterruptedException {
    Set<String> oids = inBackup.get(backup.label());
    if (oids == null) {
      oids = repository.tablespaces(backup).keySet();
      inBackup.put(backup.label(), oids);
    }
    return oids;
  }
}
