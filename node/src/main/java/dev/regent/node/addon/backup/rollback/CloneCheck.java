package dev.regent.node.addon.backup.rollback;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.restore.Capacity;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.disk.Bytes;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that the other data members can clone a restored database. Otherwise the cluster would
 * have no standby after the switch.
 *
 * @param major the database's major version of PostgreSQL
 * @param bytes the database's size
 */
record CloneCheck(int major, long bytes) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Asks the other data members. A member that does not answer has an empty value. */
  static Map<String, Optional<Capacity>> ask(NodeSettings settings, ClusterStatus status) {
    MemberClient<Capacity> client =
        MemberHttp.of(settings).client("backup", TIMEOUT, Capacity.class);
    Map<String, Optional<Capacity>> answers = new TreeMap<>();
    for (MemberRow row : status.members()) {
      if (row.postgresPort().isPresent()
          && !row.leaving()
          && !row.member().equals(settings.me().name().name())) {
        answers.put(
            row.member(),
            row.managementAddress().flatMap(address -> client.ask(address).join().ifReceived()));
      }
    }
    return answers;
  }

  /**
   * Returns a warning for each member that did not answer. A member that is down must not prevent a
   * restore.
   *
   * @throws BackupException if a member lacks the version or the disk space
   */
  List<String> run(Map<String, Optional<Capacity>> answers) throws BackupException {
    List<String> obstacles = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    answers.forEach(
        (member, answer) ->
            answer.ifPresentOrElse(
                capacity -> obstacles.addAll(obstacles(member, capacity)),
                () ->
                    warnings.add(
                        ("%s did not report its disk space and PostgreSQL versions. It needs"
                                + " PostgreSQL %d and %s of free space to clone the restored"
                                + " database.")
                            .formatted(member, major, Bytes.format(bytes)))));
    if (!obstacles.isEmpty()) {
      throw new BackupException("the cluster was not changed: " + String.join("; ", obstacles));
    }
    return warnings;
  }

  private List<String> obstacles(String member, Capacity capacity) {
    List<String> obstacles = new ArrayList<>();
    if (!capacity.postgresVersions().contains(major)) {
      obstacles.add(
          "%s lacks PostgreSQL %d, which the restored database needs: install postgresql-%2$d there"
              .formatted(member, major));
    }
    capacity
        .freeBytes()
        .filter(free -> free < bytes)
        .ifPresent(
            free ->
                obstacles.add(
                    ("%s needs %s of disk space to clone the restored database, but only %s are"
                            + " free: free some space there")
                        .formatted(member, Bytes.format(bytes), Bytes.format(free))));
    return obstacles;
  }
}
