package dev.regent.node.addon.setup.patroni;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.SetupRecord;
import dev.regent.node.addon.setup.unlisted.UnlistedServer;
import dev.regent.node.disk.DataLocation;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.directory.AdoptionMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The PostgreSQL server that Patroni runs or has run on this machine. Setup records it before it
 * touches Patroni, so that an interrupted migration can be continued or undone.
 *
 * @param supervisedMembers the names of all of Patroni's members
 * @param memberSlots the replication slots that Patroni keeps for the other members
 * @param permanentSlots the permanent slots, of which a replica has copies
 * @param primary whether it is the primary during a migration or a return; otherwise false
 */
public record PatroniServer(
    PatroniAgent agent,
    String version,
    Path data,
    Path programs,
    List<String> psql,
    List<String> supervisedMembers,
    List<String> memberSlots,
    List<String> permanentSlots,
    boolean primary)
    implements LocalServer {
  private static final SetupRecord<PatroniServer> RECORD =
      new SetupRecord<>("patroni.json", PatroniServer.class);

  /**
   * Describes the running server of this machine's member.
   *
   * @param earlierSlots the slots of the members when the bundles were created
   */
  public static PatroniServer of(
      Host host, PatroniAgent agent, PatroniCluster cluster, List<String> earlierSlots)
      throws IOException {
    Optional<UnlistedServer> running = UnlistedServer.onPort(host, cluster.port());
    if (running.isEmpty() || !Files.isSameFile(running.get().data(), host.path(cluster.data()))) {
      throw new SetupException(
          "Patroni's PostgreSQL is not running on port %d: run %s",
          cluster.port(),
          agent.control("restart %s %s".formatted(cluster.scope(), cluster.name())));
    }
    List<PatroniCluster.Node> members = cluster.members();
    Set<String> slots = new TreeSet<>(earlierSlots);
    members.forEach(each -> slots.add(each.slot()));
    members.stream()
        .filter(each -> each.name().equals(cluster.name()))
        .forEach(me -> slots.remove(me.slot()));
    List<String> permanent = new ArrayList<>();
    cluster.dynamic("/slots").fieldNames().forEachRemaining(permanent::add);
    return new PatroniServer(
        agent,
        running.get().version(),
        host.path(cluster.data()),
        running.get().programs(),
        running.get().psql(),
        members.stream().map(PatroniCluster.Node::name).toList(),
        List.copyOf(slots),
        permanent,
        cluster.isLeader());
  }

  /** Returns the server that an earlier setup has taken over. */
  public static Optional<PatroniServer> recorded(Host host) throws IOException {
    return RECORD.find(host);
  }

  public void record(Host host) throws IOException {
    RECORD.write(host, this);
  }

  public static void forget(Host host) throws IOException {
    RECORD.forget(host);
  }

  public PatroniServer asPrimary(boolean role) {
    return new PatroniServer(
        agent, version, data, programs, psql, supervisedMembers, memberSlots, permanentSlots, role);
  }

  /** Returns the same server at the sockets that it has while Regent runs it. */
  PatroniServer underRegent(int port) {
    List<String> command =
        List.of(psql.getFirst(), "--host=/var/run/postgresql,/tmp", "--port=" + port);
    return new PatroniServer(
        agent,
        version,
        data,
        programs,
        command,
        supervisedMembers,
        memberSlots,
        permanentSlots,
        primary);
  }

  /** Returns the directory that has the database now, which may be a subdirectory. */
  public Path directory() {
    return DataLocation.of(data);
  }

  /** Whether the node has begun to change the data directory. */
  boolean hasAdoptionBegun() {
    return Files.exists(directory().resolve(FormerConfiguration.FOLDER));
  }

  /** Whether the adoption is complete, so that clients may have written under Regent. */
  public boolean hasBeenAdopted() {
    return (hasAdoptionBegun() || Configuration.isIn(directory()))
        && !new AdoptionMark(directory()).isSet();
  }

  /** Even an empty database is adopted, because Patroni's other members have copies of it. */
  @Override
  public boolean hasData() {
    return true;
  }

  @Override
  public String title() {
    return "Patroni's server";
  }

  /** Patroni's unit neither stops nor starts the server while Patroni is paused. */
  @Override
  public Optional<String> unit() {
    return Optional.empty();
  }

  @Override
  public Path program(Host host, String program) {
    return programs.resolve(program);
  }
}
