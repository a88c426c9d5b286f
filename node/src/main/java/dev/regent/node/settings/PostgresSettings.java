package dev.regent.node.settings;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Settings of the local PostgreSQL server.
 *
 * @param binaries the directory with {@code postgres} and {@code initdb}, the only required
 *     programs
 * @param dataDirectory the data directory; its parent must be writable too, because Regent creates
 *     working directories next to it
 * @param port the port on which PostgreSQL listens
 * @param secrets a directory with the password files superuser, replicator, rewind and app
 * @param triggerFile the file that an operator creates to request a promotion
 * @param synchronousCommit off, local, remote_write, on or remote_apply
 * @param replayPatience how long replay on the standbys may lag under {@code remote_apply} before
 *     commits stop waiting for it; zero if they always wait
 * @param probeDeadline the timeout of each health probe
 * @param stopDeadline how long a fast shutdown may take before it becomes an immediate one
 * @param backupOverdue how old the last backup may be before the status reports it
 * @param cloneLimit how many megabytes per second a clone may read from its source; 0 for no limit
 * @param analyzesAfterPromotion whether a new primary analyzes the tables that have changed
 * @param reindexesAfterAdoption whether the primary rebuilds the text indexes of an adopted
 *     database
 * @param startsOpen whether pg_hba.conf admits clients from startup, because the firewall does the
 *     fencing; otherwise Regent opens access in pg_hba.conf later
 * @param clients the clients that may connect while client access is open
 * @param remote how this server follows a primary in another site
 * @param own the operator's PostgreSQL settings, which come last in the generated file
 * @param tls the encryption of connections between the members' servers
 * @param timeouts the keepalives of client sessions, and the timeouts of replication
 */
@RecordBuilder
public record PostgresSettings(
    Path binaries,
    Path dataDirectory,
    int port,
    Path secrets,
    Path triggerFile,
    String synchronousCommit,
    Duration replayPatience,
    Duration probeDeadline,
    Duration stopDeadline,
    Duration backupOverdue,
    int cloneLimit,
    boolean analyzesAfterPromotion,
    boolean reindexesAfterAdoption,
    boolean startsOpen,
    Clients clients,
    Remote remote,
    Map<String, String> own,
    Tls tls,
    ConnectionTimeouts timeouts) {
  /**
   * Removes settings that Regent overrides, and converts names to lower case as PostgreSQL does.
   */
  public PostgresSettings {
    own =
        own.entrySet().stream()
            .filter(it -> OverriddenSettings.by(it.getKey(), it.getValue(), tls).isEmpty())
            .collect(
                Collectors.toUnmodifiableMap(
                    it -> it.getKey().toLowerCase(Locale.ROOT),
                    Map.Entry::getValue,
                    (one, other) -> other));
  }

  /**
   * How this server follows a primary in another site.
   *
   * @param delay how long the replay of each commit is delayed; zero for no delay
   * @param upstream the member from which this server receives WAL, or {@link #ARCHIVE}; empty for
   *     the primary
   */
  public record Remote(Duration delay, String upstream) {
    /** The upstream of a standby that gets all WAL by {@code restore_command}. */
    public static final String ARCHIVE = "archive";

    /** Streams from the primary without a delay. */
    public static final Remote NONE = new Remote(Duration.ZERO, "");

    public boolean readsArchive() {
      return upstream.equals(ARCHIVE);
    }
  }

  /** Whether commits do not wait for a standby at this level. */
  public static boolean isAsynchronous(String synchronousCommit) {
    return synchronousCommit.equals("off") || synchronousCommit.equals("local");
  }

  /**
   * The clients that {@code pg_hba.conf} admits.
   *
   * @param networks networks from which clients may connect with a password
   * @param lines the operator's own lines, which take precedence over the networks
   * @param maps the operator's lines of {@code pg_ident.conf}
   * @param certificate the certificate that clients see; empty for the member's certificate
   * @param admitsSuperuser whether {@code postgres} may connect from the networks too
   */
  public record Clients(
      List<String> networks,
      List<String> lines,
      List<String> maps,
      Optional<Certificate> certificate,
      boolean admitsSuperuser) {
    public Clients {
      networks = List.copyOf(networks);
      lines = List.copyOf(lines);
      maps = List.copyOf(maps);
    }

    /** Creates rules whose networks do not admit {@code postgres}. */
    public Clients(
        List<String> networks,
        List<String> lines,
        List<String> maps,
        Optional<Certificate> certificate) {
      this(networks, lines, maps, certificate, false);
    }

    /** Creates rules without user name maps, and with the member's certificate. */
    public Clients(List<String> networks, List<String> lines) {
      this(networks, lines, List.of(), Optional.empty());
    }
  }

  /** The operator's own server certificate and its private key. */
  public record Certificate(Path file, Path key) {}
}
