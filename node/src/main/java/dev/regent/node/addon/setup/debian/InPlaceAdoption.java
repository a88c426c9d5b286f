package dev.regent.node.addon.setup.debian;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.addon.setup.bundle.ClusterConfiguration;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Subdirectory;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettings.Certificate;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes an existing server the first primary of a new cluster, without moving its data.
 *
 * @param emptyUnlogged whether the operator accepts that UNLOGGED tables lose their rows
 * @param acceptChanges whether the operator accepts lockouts and changed settings
 */
public record InPlaceAdoption(
    Host host, LocalServer cluster, boolean emptyUnlogged, boolean acceptChanges) {
  private static final Duration DEADLINE = Duration.ofMinutes(3);

  /** Prepares and checks the adoption. The server keeps running. */
  public void prepare(PostgresSettings settings) throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    Path data = cluster.data();
    Optional<Certificate> certificate = settings.clients().certificate();
    if (subdirectory().isNeeded()
        && certificate
            .filter(it -> it.file().startsWith(data) || it.key().startsWith(data))
            .isPresent()) {
      throw new SetupException(
          "the server certificate is in %s, whose files must move to a subdirectory: move it"
              + " elsewhere, reload PostgreSQL, and create the bundles again",
          data);
    }
    Files.writeString(
        host.configuration(ClusterConfiguration.MACHINE),
        "regent.postgres.data-directory = %s\n".formatted(ClusterConfiguration.quoted(data)),
        StandardOpenOption.APPEND);
    // An earlier membership may have left these files.
    postgres.run("sh", "-c", "rm -rf \"$0\"/regent.*", data).orFail();
    ServerFiles files = new ServerFiles(host, cluster);
    files.copy();
    new FormerRoles(host, data).save(cluster);
    // The checkpoint updates the catalog files that `regent adopt` reads, and shortens the
    // shutdown.
    postgres.psql(cluster, "checkpoint").orFail();
    JsonNode checks = dryRun();
    Lockouts lockouts = new Lockouts(host, cluster);
    List<String> changes = new ArrayList<>(files.changedSettings());
    changes.addAll(lockouts.find(MemberFiles.contents(host.path(settings.secrets())), certificate));
    host.say("Notes on the adoption of %s in %s:", cluster.title(), data);
    checks.path("remarks").forEach(remark -> host.say("  %s", remark.asText()));
    subdirectory().announce(cluster).ifPresent(changes::add);
    if (!cluster.memberSlots().isEmpty()) {
      host.say("  you need not drop the slots of Patroni's members, because setup does that");
    }
    if (!emptyUnlogged && checks.path("emptiesUnlogged").asBoolean()) {
      throw new SetupException(
          "%s keeps running as before: if you do not need the rows of its UNLOGGED tables, run"
              + " this command again with --empty-unlogged",
          cluster.title());
    }
    lockouts.confirm(changes, acceptChanges);
    new Units(host).requireMounts(folders());
  }

  /** Runs the checks of {@code regent adopt}, and returns its JSON output. */
  private JsonNode dryRun() throws IOException {
    String ignore = "--ignore-location=" + subdirectory().isNeeded();
    Programs.Result adopt =
        new PostgresUser(host)
            .run("regent", "adopt", "--dry-run", "--stop", "--json", "--supervised", ignore);
    if (!adopt.succeeded()) {
      throw new SetupException(
          "%s\n%s cannot be adopted and keeps running as before: fix the problems above, then run"
              + " this command again",
          adopt.reason(), cluster.title());
    }
    return PlainJson.mapper().readTree(adopt.text());
  }

  /** Returns the data directory and the directories that its symbolic links lead to. */
  private List<Path> folders() throws IOException {
    Path data = cluster.data();
    List<Path> folders = new ArrayList<>(List.of(data, data.toRealPath()));
    String links = "find \"$0/pg_wal\" \"$0/pg_tblspc\" -type l -exec readlink -f {} +";
    new PostgresUser(host)
        .run("sh", "-c", links, data)
        .text()
        .lines()
        .map(Path::of)
        .forEach(folders::add);
    return folders.stream().distinct().toList();
  }

  private Subdirectory subdirectory() {
    return new Subdirectory(host, cluster.data());
  }

  /** Returns the member's data directory. */
  public Path directory() throws IOException {
    return subdirectory().isNeeded() ? subdirectory().path() : cluster.data();
  }

  /** Marks the data directory for adoption. The server must have stopped. */
  public void mark() throws IOException {
    if (subdirectory().isNeeded()) {
      subdirectory().enter();
    }
    PostgresUser postgres = new PostgresUser(host);
    (emptyUnlogged
            ? postgres.run("regent", "adopt", "--empty-unlogged")
            : postgres.run("regent", "adopt"))
        .orFail();
  }

  /** Waits for the node, which adopts the database as soon as the other members have answered. */
  public void await() throws IOException {
    Path kept = directory().resolve(FormerConfiguration.FOLDER);
    if (!host.network().await(DEADLINE, () -> Files.exists(kept))) {
      throw new SetupException(
          "the database was not adopted within %d s: check that the other members can reach this"
              + " machine, and see journalctl -u regent",
          DEADLINE.toSeconds());
    }
  }
}
