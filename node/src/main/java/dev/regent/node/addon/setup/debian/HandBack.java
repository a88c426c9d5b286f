package dev.regent.node.addon.setup.debian;

import dev.regent.node.addon.setup.host.FormerServer;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.config.FormerConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Returns a cluster to Debian's unit after the node has stopped. The record of the takeover is
 * removed last, so an interrupted attempt can be repeated.
 */
public record HandBack(Host host, TakenCluster taken) implements FormerServer {
  /** Matches the limits and {@code wal_level} in the output of {@code pg_controldata}. */
  private static final Pattern LIMIT =
      Pattern.compile("(?m)^(max_\\w+|wal_level) setting: +(\\w+)$");

  @Override
  public void unprotect() throws IOException {
    taken.unprotect();
  }

  @Override
  public void restart(boolean wasActive) throws IOException {
    if (wasActive) {
      new Units(host).startAgain(taken.unit());
    }
  }

  @Override
  public void handBack(Path memberData) throws IOException {
    taken.unprotect();
    Optional<DebianCluster> found = Optional.empty();
    if (taken.exists()) {
      found =
          DebianCluster.all(host).stream()
              .filter(it -> it.version().equals(taken.version()) && it.name().equals(taken.name()))
              .findFirst();
    }
    if (found.isEmpty()) {
      taken.forget();
      host.say(
          "Debian's cluster %s/%s no longer exists, so PostgreSQL stays stopped. The data"
              + " directory is kept.",
          taken.version(), taken.name());
      prepareUnserved(memberData);
      return;
    }
    DebianCluster cluster = found.get();
    boolean moved = wasMoved(cluster.data(), memberData);
    Path data = moved ? memberData : cluster.data();
    String version =
        new PostgresUser(host)
            .read(data.resolve(VersionFile.NAME))
            .orElse(cluster.version())
            .strip();
    if (!version.equals(cluster.version())) {
      taken.protect(memberData);
      taken.forget();
      host.say(
          "%s was upgraded, so the unit %s cannot run it and stays disabled. The data directory is"
              + " kept.",
          data, taken.unit());
      prepareUnserved(memberData);
      return;
    }
    if (isAdopted(data)) {
      // This differs from the member's directory if the member's configuration was unreadable.
      new MemberSlots(host, data).drop();
      makeStandby(cluster.version(), data);
      host.say(
          "%s is read-only, because another member may have accepted writes. Only if you are sure"
              + " that none has, run pg_ctlcluster %s %s promote",
          cluster.title(), cluster.version(), cluster.name());
    } else if (!cluster.uses(memberData)) {
      prepareUnserved(memberData);
    }
    if (moved) {
      taken.moveTo(data);
    }
    start();
  }

  /**
   * Whether the adopted database has been moved to another directory. Debian's directory is then
   * missing or has an outdated copy.
   */
  private static boolean wasMoved(Path original, Path memberData) throws IOException {
    return isAdopted(memberData)
        && (!VersionFile.existsIn(original)
            || (isAdopted(original) && !Files.isSameFile(original, memberData)));
  }

  public static boolean isAdopted(Path data) {
    return Files.exists(data.resolve(FormerConfiguration.FOLDER));
  }

  /**
   * Another member may be the primary by now, so this server must start as a standby, even after a
   * power loss. A standby also needs limits such as {@code max_connections} to be at least as high
   * as the primary's, and a server with logical slots does not start with a lower {@code
   * wal_level}.
   */
  public static void makeStandby(Host host, Path programs, Path data) throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    postgres.write(data.resolve("standby.signal"), "");
    // Regent has created this directory to block ALTER SYSTEM.
    postgres.run("rm", "-rf", data.resolve(FormerConfiguration.AUTO + ".tmp")).orFail();
    // The programs may have been uninstalled already, which must not prevent removing Regent.
    Path program = programs.resolve("pg_controldata");
    String control = postgres.run("env", "LC_ALL=C", program, data).text();
    String limits =
        LIMIT
            .matcher(control)
            .results()
            .map(it -> it.group(1).replace("_xact", "_transaction") + " = " + it.group(2) + "\n")
            .collect(Collectors.joining());
    Path original = data.resolve(FormerConfiguration.FOLDER).resolve(FormerConfiguration.AUTO);
    postgres.write(
        data.resolve(FormerConfiguration.AUTO), postgres.read(original).orElse("") + "\n" + limits);
  }

  private void makeStandby(String version, Path data) throws IOException {
    makeStandby(host, host.path("/usr/lib/postgresql/%s/bin".formatted(version)), data);
  }

  /** Prepares a database that Debian's unit will not run, in case the operator wants to keep it. */
  private void prepareUnserved(Path memberData) throws IOException {
    Optional<String> version = new PostgresUser(host).read(memberData.resolve(VersionFile.NAME));
    if (version.isPresent() && Files.exists(memberData.resolve("regent.conf"))) {
      makeStandby(version.get().strip(), memberData);
      host.say(
          "Debian's unit does not run the member's database in %s. To keep using that database,"
              + " follow \"Keep a database that Debian's unit does not run\" in"
              + " docs/administration/uninstall.md.",
          memberData);
    }
  }

  private void start() throws IOException {
    taken.replaceStartMode("disabled", "auto");
    taken.forget();
    new Units(host).startAgain(taken.unit());
  }
}
