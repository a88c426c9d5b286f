package dev.regent.node.fleet;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import dev.regent.node.disk.Durable;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.tls.Credentials;
import dev.regent.node.witness.KeptRecord;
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
import java.util.stream.Stream;

/**
 * Moves clusters from the arbiter of this folder to another one. A cluster's arbiter ends here for
 * good before its record leaves (S2): an interruption leaves it in one place, or in none until the
 * same move goes on.
 */
public final class Departures {
  private static final String MEMBERS = "regent.members";

  /** An arbiter says goodbye to the others before it ends, and its disk may be slow. */
  private static final Duration ENDED = Duration.ofMinutes(1);

  private static final Duration LOOK = Duration.ofMillis(20);

  private final ClusterFolder folder;
  private final Destination destination;
  private final String where;
  private final Optional<String> host;
  private final Consent consent;

  /** Asks a cluster before its arbiter ends here. */
  public interface Consent {
    /**
     * Has the cluster record where its arbiter will be.
     *
     * @return why the arbiter has to stay; empty if it may go
     */
    Optional<String> ask(ClusterFile cluster, String host) throws InterruptedException;
  }

  /**
   * Prepares moves to one destination.
   *
   * @param where the destination as the operator calls it
   * @param host at which members reach arbiters there; empty if it stays the same
   */
  public Departures(
      ClusterFolder folder,
      Destination destination,
      String where,
      Optional<String> host,
      Consent consent) {
    this.folder = folder;
    this.destination = destination;
    this.where = where;
    this.host = host;
    this.consent = consent;
  }

  /**
   * Moves a cluster, or goes on with a move that was interrupted. Blocks.
   *
   * @return what keeps its members from reaching the arbiter there; empty if all is well
   * @throws SettingsException if it cannot move; if its arbiter runs here, it still does
   * @throws IOException if the destination or a disk fails; the same move may go on later
   */
  public Optional<String> move(String cluster) throws IOException, InterruptedException {
    String identity = destination.about().identity();
    boolean stays = Files.exists(folder.file(cluster));
    Departure departure =
        stays
            ? new Departure(UUID.randomUUID().toString(), identity, where)
            : Departure.read(folder.departure(cluster));
    if (!departure.to().equals(identity)) {
      // It may have arrived there: two would vote under one name.
      throw new SettingsException(
          "it is on its way to %1$s: finish that first (--to %1$s)".formatted(departure.where()));
    }
    ClusterFile file =
        ClusterFile.read(
            cluster, stays ? folder.file(cluster) : folder.departed(cluster), folder.home(cluster));
    Path witness = file.settings().witnessDirectory();
    Move move = new Move(departure.id(), cluster, configuration(file));
    if (!destination.prepare(move)) {
      if (stays) {
        Optional<String> objection = KeptRecord.obstacle(witness, folder.journal());
        if (objection.isEmpty()) {
          objection = consent.ask(file, host.orElse(file.settings().me().host()));
        }
        if (objection.isPresent()) {
          throw new SettingsException(objection.get());
        }
        departure.write(folder.departure(cluster));
        Durable.rename(folder.file(cluster), folder.departed(cluster));
      }
      RecordLock ended = awaitEnd(file);
      try {
        KeptRecord.complete(witness, folder.journal());
        destination.receive(move, files(file));
      } finally {
        ended.close();
      }
    }
    clean(file);
    destination.forget(move);
    return destination.trouble(move);
  }

  private static RecordLock awaitEnd(ClusterFile file) throws IOException, InterruptedException {
    long until = System.nanoTime() + ENDED.toNanos();
    Optional<RecordLock> lock = RecordLock.take(file.settings().witnessDirectory());
    while (lock.isEmpty()) {
      if (System.nanoTime() > until) {
        throw new IOException(
            "its arbiter does not end here: stop the process, then repeat this command");
      }
      Thread.sleep(LOOK);
      lock = RecordLock.take(file.settings().witnessDirectory());
    }
    return lock.get();
  }

  /** What the other arbiter needs, with the address that it will have. */
  private String configuration(ClusterFile file) {
    Config part = SettingsReader.ofArbiter(file.config());
    Member me = file.settings().me();
    List<ConfigValue> members =
        part.getList(MEMBERS).stream()
            .map(member -> member instanceof ConfigObject entry ? at(entry, me) : member)
            .toList();
    part =
        part.withValue(MEMBERS, ConfigValueFactory.fromIterable(members))
            .withValue("regent.member", ConfigValueFactory.fromAnyRef(me.name().name()));
    for (String listening : List.of("regent.listen", "regent.management.host")) {
      // Arbiters may have the same ports on addresses of their own.
      String address = file.config().getString(listening);
      if (host.isEmpty() || address.equals(me.host())) {
        part = part.withValue(listening, ConfigValueFactory.fromAnyRef(host.orElse(address)));
      }
    }
    return part.root()
        .render(ConfigRenderOptions.defaults().setOriginComments(false).setJson(false));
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
      for (String name : List.of(Credentials.AUTHORITY, Credentials.CERTIFICATE, Credentials.KEY)) {
        files.put("tls/" + name, Files.readAllBytes(file.settings().tls().folder().resolve(name)));
      }
    }
    return files;
  }

  private static List<Path> filesIn(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  /** Deletes what must not be used here again: the record, and the key. */
  private void clean(ClusterFile file) throws IOException {
    Path witness = file.settings().witnessDirectory();
    if (Files.isDirectory(witness)) {
      for (Path each : filesIn(witness)) {
        Durable.delete(each);
      }
    }
    Durable.deleteTree(file.home());
    Durable.delete(folder.departed(file.name()));
    Durable.delete(folder.departure(file.name()));
  }
}
