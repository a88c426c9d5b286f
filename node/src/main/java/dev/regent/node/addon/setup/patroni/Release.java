package dev.regent.node.addon.setup.patroni;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.addon.setup.debian.HandBack;
import dev.regent.node.addon.setup.debian.MemberSlots;
import dev.regent.node.addon.setup.debian.ServerFiles;
import dev.regent.node.addon.setup.host.FormerServer;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Subdirectory;
import dev.regent.node.disk.DataLocation;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.FormerConfiguration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Makes a member's data directory fit for Patroni again. Every step can be repeated. */
public record Release(Host host, PatroniServer server) implements FormerServer {
  /** Restores each saved file atomically. The directory blocks ALTER SYSTEM. */
  private static final String RESTORE =
      """
      cd "$0" && rm -rf postgresql.auto.conf.tmp || exit
      for name in postgresql.conf postgresql.auto.conf pg_hba.conf pg_ident.conf; do
        [ ! -f "$1/$name" ] || { cp "$1/$name" "$name.new" && sync "$name.new" && mv "$name.new" "$name"; } || exit
      done
      sync .""";

  /** Returns the obstacles that the slots of the running primary are for Patroni. */
  public List<String> checkSlots(ReturnChecks checks, int port) throws IOException {
    String slots =
        ("select slot_name as name, slot_type as type, database, plugin from pg_replication_slots"
                + " where not temporary and slot_name !~ '^regent_' and slot_name <> all(%s)")
            .formatted(Takeover.array(server.memberSlots()));
    JsonNode found = new PostgresUser(host).query(server.underRegent(port), slots);
    checks
        .lostSlots(found)
        .filter(name -> !server.memberSlots().contains(name))
        .forEach(
            name ->
                host.say(
                    "The permanent slot %s was lost. Patroni creates it again, but without the earlier WAL: check its client.",
                    name));
    return checks.ofSlots(found, server.memberSlots().size());
  }

  /** Keeps the WAL that the standbys need when they return, which is later than the primary. */
  public void reserveWal(int port) throws IOException {
    String sql =
        ("select pg_create_physical_replication_slot(slot, true) from unnest(%s) slot where slot not"
                + " in (select slot_name from pg_replication_slots); checkpoint")
            .formatted(Takeover.array(server.memberSlots()));
    new PostgresUser(host).psql(server.underRegent(port), sql).orFail();
  }

  /** Leaves a standby that no unit runs, because Patroni stays blocked. */
  @Override
  public void handBack(Path memberData) throws IOException {
    Path data = memberData.equals(server.directory()) ? server.data() : memberData;
    new Subdirectory(host, server.data()).leave();
    if (Configuration.isIn(data)) {
      restoreConfiguration(data);
      HandBack.makeStandby(host, server.programs(), data);
      host.say(
          "PostgreSQL stays stopped. It starts read-only, because another member may have accepted"
              + " writes.");
    }
  }

  private void restoreConfiguration(Path data) throws IOException {
    if (HandBack.isAdopted(data)) {
      new PostgresUser(host).run("sh", "-c", RESTORE, data, FormerConfiguration.FOLDER).orFail();
    }
  }

  /** Removes everything that Regent has added to the directory, and gives it its role. */
  public void clean(Path data) throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    if (HandBack.isAdopted(data) || Configuration.isIn(data)) {
      restoreConfiguration(data);
      new MemberSlots(host, data).drop(!server.primary());
      if (server.primary()) {
        postgres.run("rm", "-f", data.resolve("standby.signal")).orFail();
      } else {
        postgres.write(data.resolve("standby.signal"), "");
      }
    }
    postgres.run("sh", "-c", "rm -rf \"$0\"/regent.* && sync \"$0\"", data).orFail();
    // These files are next to the data directory, or inside it if the database was moved.
    for (Path used : List.of(data, data.toRealPath(), data.resolve(DataLocation.SUBDIRECTORY))) {
      postgres.run("rm", "-rf", used + ".passfile", used + ".socket").orFail();
    }
    ServerFiles.removeCopies(host, data);
  }
}
