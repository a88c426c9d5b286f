package dev.regent.node.addon.setup.debian;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.disk.Durable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The Debian cluster whose port the member uses. Its unit is disabled, and its configuration points
 * at a placeholder directory. Otherwise {@code pg_dropcluster}, or purging the PostgreSQL package,
 * would delete the member's data. The cluster stays registered, because that keeps {@code apt
 * autoremove} from removing the package.
 */
public record TakenCluster(Host host, String version, String name) {
  private static final String RECORD = "taken";
  private static final String MARK = "# Added by regent setup";
  private static final String CREATION = "/etc/postgresql-common/createcluster.d";
  static final String MEMBER_LOG = "/var/log/postgresql/postgresql-regent.log";

  /** Returns the cluster that an earlier setup has taken over. */
  public static Optional<TakenCluster> find(Host host) throws IOException {
    Path file = host.configuration(RECORD);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    String[] words = Files.readString(file).strip().split(" ", -1);
    if (words.length != 2) {
      throw new SetupException("%s must contain the version and name of Debian's cluster", file);
    }
    return Optional.of(new TakenCluster(host, words[0], words[1]));
  }

  /**
   * Stops the cluster and disables its unit. Blocks until PostgreSQL has stopped.
   *
   * @param memberData the data directory that the member will use
   */
  public static void take(Host host, DebianCluster cluster, Path memberData) throws IOException {
    TakenCluster taken = record(host, cluster);
    Units units = new Units(host);
    units.control("stop", taken.unit());
    taken.replaceStartMode("auto", "disabled");
    taken.protect(memberData);
    units.control("daemon-reload");
    host.say(
        "PostgreSQL's unit %s is disabled, because Regent now runs PostgreSQL. Removing the regent"
            + " package enables it again.",
        taken.unit());
  }

  /** Hides a cluster whose server Patroni runs, and leaves that server running. */
  public static void hide(Host host, DebianCluster cluster, Path memberData) throws IOException {
    TakenCluster taken = record(host, cluster);
    taken.replaceStartMode("auto", "manual");
    taken.protect(memberData);
  }

  private static TakenCluster record(Host host, DebianCluster cluster) throws IOException {
    Durable.write(host.configuration(RECORD), cluster.version() + " " + cluster.name() + "\n");
    return new TakenCluster(host, cluster.version(), cluster.name());
  }

  /** Reverts {@link #hide}. The start mode stays manual, as Patroni needs it. */
  public void reveal() throws IOException {
    unprotect();
    forget();
  }

  /**
   * Protects the member's data again. An earlier version did not protect it, and other programs may
   * have rewritten Debian's configuration since.
   */
  public static void protectAgain(Host host, Path memberData, int port) throws IOException {
    Optional<TakenCluster> recorded = find(host);
    for (DebianCluster cluster : DebianCluster.all(host)) {
      TakenCluster taken = new TakenCluster(host, cluster.version(), cluster.name());
      boolean isRecorded = recorded.filter(taken::equals).isPresent();
      if (cluster.uses(memberData)
          || (isRecorded && (cluster.isPlaceholder() || cluster.port() == port))) {
        taken.replaceStartMode("auto", "disabled");
        taken.protect(memberData);
        host.say("Debian's cluster %s is disabled and has no access to the data.", cluster.title());
      } else if (isRecorded) {
        // The operator has dropped that cluster, and created an unrelated one with its name.
        taken.forget();
      }
    }
  }

  String unit() {
    return "postgresql@%s-%s".formatted(version, name);
  }

  boolean exists() {
    return Files.exists(file("postgresql.conf"));
  }

  /** Removes the record that the cluster was taken over. */
  void forget() throws IOException {
    Durable.delete(host.configuration(RECORD));
    Files.deleteIfExists(creationSettings());
  }

  /**
   * Hides the data from Debian's tools, and lets them report the state of the member's server. This
   * method is idempotent.
   */
  void protect(Path memberData) throws IOException {
    if (!exists()) {
      return;
    }
    PostgresUser postgres = new PostgresUser(host);
    postgres.run("mkdir", "-p", placeholder()).orFail();
    // The package's purge script follows this link if pg_dropcluster has already been removed.
    postgres.run("ln", "-sfn", placeholder(), file("pgdata")).orFail();
    // pg_lsclusters shows "recovery" whenever the target of this link exists.
    postgres.run("ln", "-sfn", memberData.resolve("standby.signal"), placeholder()).orFail();
    if (!Files.exists(file("log"), LinkOption.NOFOLLOW_LINKS)) {
      postgres.run("ln", "-s", host.path(MEMBER_LOG), file("log")).orFail();
    }
    preventCreation();
    // Without a PID file, Debian's tools probe the socket to see whether the server is running.
    write(
        original()
            + "data_directory = '%s' %s\n".formatted(placeholder(), MARK)
            + "external_pid_file = '' %s\n".formatted(MARK)
            + "unix_socket_directories = '%s' %s\n"
                .formatted(host.path("/var/run/postgresql"), MARK));
  }

  /**
   * Reinstalling PostgreSQL's package after a purge would register an adopted data directory as a
   * new cluster, and move the configuration files out of it.
   */
  private void preventCreation() throws IOException {
    if (Files.isDirectory(host.path("/etc/postgresql-common"))) {
      String script = "umask 022 && mkdir -p \"${0%/*}\" && echo \"$1\" >\"$0\"";
      String line = "create_main_cluster = false " + MARK;
      host.programs().run("sh", "-c", script, creationSettings().toString(), line).orFail();
    }
  }

  private Path creationSettings() {
    return host.path(CREATION).resolve("regent.conf");
  }

  /** Reverts {@link #protect}. */
  public void unprotect() throws IOException {
    Files.deleteIfExists(creationSettings());
    if (!exists()) {
      return;
    }
    PostgresUser postgres = new PostgresUser(host);
    write(withoutMarks());
    removeLink("pgdata", placeholder());
    removeLink("log", host.path(MEMBER_LOG));
    postgres.run("rm", "-fd", placeholder().resolve("standby.signal"), placeholder());
  }

  /** Points the cluster at another data directory permanently. */
  void moveTo(Path data) throws IOException {
    write(original() + "data_directory = %s\n".formatted(ServerFiles.literal(data)));
  }

  void replaceStartMode(String from, String to) throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    // Debian's tools treat a missing file as "auto".
    String text = postgres.read(file("start.conf")).orElse("auto\n");
    String changed = text.replaceAll("(?m)^" + from + "$", to);
    if (!changed.equals(text)) {
      postgres.write(file("start.conf"), changed);
    }
  }

  private void removeLink(String link, Path target) throws IOException {
    if (Files.isSymbolicLink(file(link)) && Files.readSymbolicLink(file(link)).equals(target)) {
      new PostgresUser(host).run("rm", file(link)).orFail();
    }
  }

  /** Returns Debian's {@code postgresql.conf} without the lines that {@link #protect} adds. */
  private String withoutMarks() throws IOException {
    String text = new PostgresUser(host).run("cat", file("postgresql.conf")).orFail().bytes();
    return text.replaceAll("(?md)^.*" + MARK + "\n?", "");
  }

  /** Returns that text with a final line break, so that lines can be appended. */
  private String original() throws IOException {
    String rest = withoutMarks();
    return rest.isEmpty() || rest.endsWith("\n") ? rest : rest + "\n";
  }

  private void write(String text) throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    // A rollback must restart PostgreSQL even if setup has failed to write this very file.
    if (!postgres.read(file("postgresql.conf")).equals(Optional.of(text))) {
      postgres.write(file("postgresql.conf"), text);
    }
  }

  private Path file(String file) {
    return host.path("/etc/postgresql/%s/%s/%s".formatted(version, name, file));
  }

  /** The name appears in the output of {@code pg_lsclusters}, so it explains itself. */
  private Path placeholder() {
    return host.path(
        "/var/lib/postgresql/%s%s-%s".formatted(DebianCluster.PLACEHOLDER, version, name));
  }
}
