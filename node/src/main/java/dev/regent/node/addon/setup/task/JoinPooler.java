package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.ClusterFolder;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.postgres.config.HostAuthentication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Starts the TCP proxy on an application machine, and the pooler if PgBouncer is installed. */
record JoinPooler(Host host) {
  private static final String PROXY = "regent-proxy";
  private static final String POOLER = "regent-pooler";

  /** Only the pooler needs the password and the CA certificate. */
  private static final List<String> POOLER_FILES =
      List.of(
          ClusterFolder.MEMBERS,
          "passwords/app",
          "passwords/" + HostAuthentication.POOLER,
          MemberFiles.TLS + "/" + Credentials.AUTHORITY);

  /** Installs the files of an unpacked pooler bundle. */
  void run(Path content) throws IOException {
    if (host.isContainer()) {
      throw new SetupException(
          "the pooler bundle is not for containers: use the services proxy and pooler in"
              + " docker-compose.yml");
    }
    boolean hasPgBouncer =
        Stream.of("/usr/sbin/pgbouncer", "/usr/bin/pgbouncer")
            .anyMatch(program -> Files.isExecutable(host.path(program)));
    boolean isNew = install(content, hasPgBouncer ? POOLER_FILES : List.of(ClusterFolder.MEMBERS));
    Units units = new Units(host);
    boolean startsProxy = !units.isEnabled(PROXY) || !units.isActive(PROXY);
    boolean startsPooler =
        hasPgBouncer && (isNew || !units.isEnabled(POOLER) || !units.isActive(POOLER));
    // A running proxy reads the new members without a restart, which would close its sessions.
    if (startsProxy) {
      units.control("enable", "--now", PROXY);
    }
    if (startsPooler) {
      // The distribution's own unit listens on the same port.
      units.control("disable", "--now", "pgbouncer");
      units.control("enable", POOLER);
      units.control("restart", POOLER);
    }
    host.say(
        "Applications on this machine reach the primary at localhost:6433, and a standby at"
            + " localhost:6434.");
    if (hasPgBouncer) {
      host.say(
          "Applications that are written for transaction pooling can use PgBouncer at"
              + " localhost:6432.");
    } else {
      host.say(
          "For transaction pooling as well, run %s, and then run this command again.",
          host.installCommand("pgbouncer"));
    }
    if (!isNew && !startsProxy && !startsPooler) {
      host.say(Host.UNCHANGED);
    }
  }

  /** Copies the files that differ, and returns whether there were any. */
  private boolean install(Path content, List<String> names) throws IOException {
    Path folder = host.path("/etc/regent-pooler");
    boolean changed = false;
    for (String name : names) {
      Path target = folder.resolve(name);
      if (Files.exists(content.resolve(name))
          && (!Files.exists(target) || Files.mismatch(content.resolve(name), target) >= 0)) {
        Files.createDirectories(target.resolve("..").normalize());
        // Writing in place keeps the owner and the mode, so a running proxy can still read it.
        Files.write(target, Files.readAllBytes(content.resolve(name)));
        changed = true;
      }
    }
    host.shareWithPostgres(folder);
    return changed;
  }
}
