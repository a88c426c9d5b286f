package dev.regent.node.addon.setup.patroni;

import dev.regent.node.addon.setup.debian.DebianCluster;
import dev.regent.node.addon.setup.debian.TakenCluster;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Subdirectory;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.disk.DataLocation;
import dev.regent.node.disk.StartGate;
import dev.regent.node.postgres.directory.AdoptionMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Moves a checked and prepared server from its paused Patroni to the node. Every step can be
 * repeated, so an interrupted takeover continues from the start. Whatever can be done while the
 * server runs is done first, to keep the outage short.
 */
public record Takeover(Host host, PatroniServer server, int port) {
  private static final Duration DEADLINE = Duration.ofMinutes(3);
  private static final String NO_CLIENTS = "listen_addresses=";

  /** Returns when the node runs and, on the leader, when it has adopted the database. */
  public void run() throws IOException {
    Units units = new Units(host);
    StartGate gate = new StartGate(host.path("/"));
    if (isUntouched() && !gate.isClosed()) {
      units.control("stop", Units.MEMBER); // An earlier attempt's node could begin at any moment.
    }
    if (isUntouched()) {
      Subdirectory subdirectory = new Subdirectory(host, server.data());
      boolean moves = subdirectory.isNeeded();
      if (server.primary()) {
        host.say("Starting the node, which waits while PostgreSQL keeps running.");
        gate.close();
        units.control("start", Units.MEMBER);
      }
      prepare(moves ? subdirectory.path() : server.data());
      host.say("Stopping Patroni and its PostgreSQL, which disconnects the clients.");
      units.control("stop", server.agent().unit());
      stopServer();
      if (moves) {
        subdirectory.enter();
      }
    }
    gate.open();
    units.control("start", Units.MEMBER);
    // Enabling takes time, and the node must not start after a crash that precedes the clean stop.
    units.control("enable", Units.MEMBER);
    if (server.primary()) {
      long restarts = restarts(); // Asking before the gate opens would prolong the outage.
      host.network()
          .await(
              DEADLINE,
              () ->
                  server.hasBeenAdopted()
                      || units.run("is-failed", Units.MEMBER).succeeded()
                      || restarts() > restarts + 1);
      if (!server.hasBeenAdopted()) {
        throw new SetupException("the node has not adopted the database: see journalctl -u regent");
      }
    }
  }

  private long restarts() throws IOException {
    return Long.parseLong("0" + new Units(host).property(Units.MEMBER, "NRestarts"));
  }

  /** Whether neither the adoption nor a move has begun. The node completes an interrupted move. */
  private boolean isUntouched() {
    return !server.hasAdoptionBegun()
        && server.directory().equals(server.data())
        && !Files.exists(server.data().resolve(DataLocation.SUBDIRECTORY + DataLocation.MOVING));
  }

  private void prepare(Path memberData) throws IOException {
    PatroniAgent agent = server.agent();
    if (new Units(host).isActive(agent.unit())) {
      // Much time may have passed since the checks of an interrupted attempt.
      PatroniCluster now = agent.view(host);
      if (!now.isPaused() || now.isLeader() != server.primary()) {
        throw new SetupException("Patroni is no longer paused, or has another leader");
      }
    }
    agent.block(host);
    Optional<DebianCluster> listed = DebianCluster.onPort(host, port);
    if (listed.isPresent()) {
      TakenCluster.hide(host, listed.get(), memberData);
    }
    PostgresUser postgres = new PostgresUser(host);
    postgres.write(server.data().resolve(AdoptionMark.NAME), AdoptionMark.TEXT);
    postgres.psql(server, "checkpoint"); // This only shortens the shutdown.
  }

  private void stopServer() throws IOException {
    if (!Files.exists(server.data().resolve("postmaster.pid"))) {
      return;
    }
    PostgresUser postgres = new PostgresUser(host);
    if (!postgres.runsServer(server.data())) {
      if (control("status").succeeded()) {
        // Another program has the process ID now, so PostgreSQL would not remove the lock file.
        postgres.run("rm", server.data().resolve("postmaster.pid")).orFail();
      }
      // The machine has crashed, and only a cleanly stopped database can be adopted.
      control("start", "--log=/dev/null", "--options=-c " + NO_CLIENTS).orFail();
    }
    if (!server.primary()) {
      // Nothing would advance these slots, so they would keep WAL on this standby.
      dropSlots(
          server,
          Stream.concat(server.memberSlots().stream(), server.permanentSlots().stream()).toList());
    }
    control("stop", "--mode=fast").orFail();
  }

  /** Stops a server that an interrupted takeover has started only for crash recovery. */
  public void stopRecovery() throws IOException {
    String options =
        new PostgresUser(host).read(server.data().resolve("postmaster.opts")).orElse("");
    if (options.contains('"' + NO_CLIENTS + '"')
        && new PostgresUser(host).runsServer(server.data())) {
      control("stop", "--mode=fast").orFail();
    }
  }

  /** Waits for the standbys, and then drops the slots that have kept their WAL until now. */
  public void finish(int standbys) throws IOException {
    if (!server.primary()) {
      return;
    }
    host.say("Regent has taken over, and is adopting the replicas.");
    PatroniServer running = server.underRegent(port);
    // The server may still be in recovery before its first promotion, so only a WAL receiver shows
    // that another member has become the primary.
    String streaming =
        ("select count(*) >= %d or exists (select from pg_stat_wal_receiver) from"
                + " pg_replication_slots where active and not temporary and slot_name ~ '^regent_'")
            .formatted(standbys);
    PostgresUser postgres = new PostgresUser(host);
    if (!host.network()
        .await(DEADLINE, () -> postgres.psql(running, streaming).text().equals("t"))) {
      throw new SetupException(
          "Regent runs the database, but a standby is not streaming yet: see regent status. Then"
              + " run this command again, which drops Patroni's replication slots");
    }
    dropSlots(running, server.memberSlots());
  }

  private void dropSlots(PatroniServer running, List<String> names) throws IOException {
    String sql =
        "select pg_drop_replication_slot(slot_name) from pg_replication_slots where not active and"
            + " slot_name = any("
            + array(names)
            + ")";
    new PostgresUser(host).psql(running, sql).orFail();
  }

  /** Returns an SQL array of those names that a slot can have. */
  static String array(List<String> slots) {
    return slots.stream()
        .filter(name -> name.matches("\\w+"))
        .collect(Collectors.joining(",", "'{", "}'::name[]"));
  }

  private Programs.Result control(String... arguments) throws IOException {
    Stream<Object> command =
        Stream.of(server.program(host, "pg_ctl"), "--pgdata=" + server.data(), "--timeout=3600");
    return new PostgresUser(host).run(Stream.concat(command, Stream.of(arguments)).toArray());
  }
}
