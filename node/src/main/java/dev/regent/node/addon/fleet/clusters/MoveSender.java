package dev.regent.node.addon.fleet.clusters;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.regent.node.addon.fleet.journal.JournaledRecord;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.SettingsException;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The sending side of {@code regent arbiter move}. A cluster's arbiter stops here permanently
 * before its witness record is sent (S2). After an interruption the arbiter therefore runs in at
 * most one place, and repeating the command completes the move.
 *
 * @param where the destination as the operator typed it
 * @param host the address at which members reach the destination, or empty to keep the current
 *     address
 */
public record MoveSender(
    ClusterFiles folder,
    Destination destination,
    String where,
    Optional<String> host,
    Consent consent) {
  private static final String MEMBERS = "regent.members";

  /**
   * How long an arbiter may take to stop. It has to leave the gossip ring first, and its disk may
   * be slow.
   */
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** Asks a cluster for permission before its arbiter is stopped here. */
  public interface Consent {
    /**
     * Asks the cluster to record the arbiter's new address.
     *
     * @return the reason why the arbiter must stay, or empty if it may move
     */
    Optional<String> ask(ClusterFile cluster, String host) throws InterruptedException;
  }

  /**
   * Moves a cluster, or resumes an interrupted move. Blocks.
   *
   * @return the reason why the members cannot reach the arbiter at the destination, or empty on
   *     success
   * @throws SettingsException if the move is rejected; an arbiter that was running here keeps
   *     running
   * @throws IOException if the destination or a disk fails; the move can be resumed later
   */
  public Optional<String> move(String cluster) throws IOException, InterruptedException {
    String identity = destination.about().identity();
    boolean stays = Files.exists(folder.file(cluster));
    Departure departure =
        stays
            ? new Departure(UUID.randomUUID().toString(), identity, where)
            : Departure.read(folder.departure(cluster));
    if (!departure.to().equals(identity)) {
      // The cluster's arbiter may already run at the destination of the interrupted move, and two
      // arbiters must never vote as the same member.
      throw new SettingsException(
          "the cluster is being moved to %1$s: complete that move first with --to %1$s"
              .formatted(departure.where()));
    }
    ClusterFile file =
        ClusterFile.read(
            cluster, stays ? folder.file(cluster) : folder.departed(cluster), folder.home(cluster));
    Path witness = file.settings().witnessDirectory();
    Move move = new Move(departure.id(), cluster, configuration(file));
    if (!destination.prepare(move)) {
      if (stays) {
        Optional<String> objection = JournaledRecord.obstacle(witness, folder.journal());
        if (objection.isEmpty()) {
          objection = consent.ask(file, host.orElse(file.settings().me().host()));
        }
        if (objection.isPresent()) {
          throw new SettingsException(objection.get());
        }
        departure.write(folder.departure(cluster));
        Durable.rename(folder.file(cluster), folder.departed(cluster));
      }
      RecordLock ended = awaitStop(file);
      try {
        JournaledRecord.complete(witness, folder.journal());
        destination.receive(move, files(file));
      } finally {
        ended.close();
      }
    }
    clean(file);
    destination.forget(move);
    return destination.trouble(move);
  }

  private static RecordLock awaitStop(ClusterFile file) throws IOException, InterruptedException {
    return Deadline.after(STOP_TIMEOUT)
        .poll(POLL_INTERVAL, () -> RecordLock.take(file.settings().witnessDirectory()))
        .orElseThrow(
            () ->
                new IOException(
                    "the cluster's arbiter did not stop on this host: stop the arbiter"
                        + " process, then run this command again"));
  }

  /** Returns the cluster's configuration for the destination, with the arbiter's new address. */
  private String configuration(ClusterFile file) {
    Config part = ArbiterSettings.extract(file.config());
    Member me = file.settings().me();
    List<ConfigValue> members =
        part.getList(MEMBERS).stream()
            .map(member -> member instanceof ConfigObject entry ? at(entry, me) : member)
            .toList();
    part =
        part.withValue(MEMBERS, ConfigValueFactory.fromIterable(members))
            .withValue("regent.member", ConfigValueFactory.fromAnyRef(me.name().name()));
    for (String listening : List.of("regent.listen", "regent.management.host")) {
      // Several clusters may use the same ports on different addresses, so a specific listen
      // address must not be replaced with the default. Keep the address if the host does not
      // change. If the address is the arbiter's old host, replace it with the new host.
      String address = file.config().getString(listening);
      if (host.isEmpty() || address.equals(me.host())) {
        part = part.withValue(listening, ConfigValueFactory.fromAnyRef(host.orElse(address)));
      }
    }
    return ArbiterSettings.render(part);
  }

  private ConfigValue at(ConfigObject member, Member me) {
    return host.isPresent() && member.toConfig().getString("name").equals(me.name().name())
        ? member.withValue("host", ConfigValueFactory.fromAnyRef(host.get()))
        : member;
  }

  private static Map<String, byte[]> files(ClusterFile file) throws IOException {
    Map<String, byte[]> files = new HashMap<>();
    for (Path each : filesIn(file.settings().witnessDirectory())) {
      String name = String.valueOf(each.getFileName());
      if (!name.equals(RecordLock.FILE) && !name.endsWith(".tmp")) {
        files.put("witness/" + name, Files.readAllBytes(each));
      }
    }
    if (file.settings().tls().enabled()) {
      Path tls = SpareCredentials.folderInUse(file.settings().tls());
      for (String name : Credentials.FILES) {
        files.put("tls/" + name, Files.readAllBytes(tls.resolve(name)));
      }
    }
    return files;
  }

  private static List<Path> filesIn(Path folder) throws IOException {
    return Folders.list(folder).stream().filter(Files::isRegularFile).toList();
  }

  /** Deletes the witness record and the private key, which must never be used here again. */
  private void clean(ClusterFile file) throws IOException {
    Path witness = file.settings().witnessDirectory();
    if (Files.isDirectory(witness)) {
      for (Path each : filesIn(witness)) {
        Durable.delete(each);
      }
    }
    Durable.deleteTree(file.settings().tls().spare());
    Durable.deleteTree(file.home());
    Durable.delete(folder.departed(file.name()));
    Durable.delete(folder.departure(file.name()));
  }
}
