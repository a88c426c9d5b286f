package dev.regent.node.postgres.config;

import dev.regent.node.disk.Checksummed;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.values.SupersededException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.node.settings.syntax.ParameterValues;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Generates the configuration files of a data directory before each start. This replaces anything
 * that a clone, a rewind or an operator left in them.
 */
public final class Configuration {
  private static final Logger LOG = LoggerFactory.getLogger(Configuration.class);

  /**
   * How many replication slots and WAL senders are reserved for members, in addition to those for
   * clients.
   */
  public static final int OF_MEMBERS = ServerSettings.OF_MEMBERS;

  public static final String READING = "regent.reading";

  /**
   * The setting that tells a standby whether the primary may use {@code remote_write}. At that
   * level, a commit is acknowledged before the standby has flushed its WAL to disk (S4).
   */
  public static final String FROM_MEMORY = "regent.from_memory";

  /** The socket directory on Debian. PostgreSQL's built-in default is {@code /tmp}. */
  private static final Path DEBIAN = Path.of("/var/run/postgresql");

  private static final String REMOTE_WRITE = "remote_write";

  private final MemberId me;

  private final KeptFiles keptFiles;
  private final WrittenFiles written;
  private volatile PostgresSettings settings;

  /** Why the server does not use the configured settings; empty if it does. */
  private volatile String setAside = "";

  /**
   * Whether {@code remote_write} is in effect. The level takes effect only after every standby has
   * recorded in its data directory that it may confirm commits before flushing them.
   */
  private volatile boolean reliesOnMemory;

  /**
   * The value of {@link #FROM_MEMORY}. Once true, it stays true until this node exits, because
   * statements that are already running keep their old {@code synchronous_commit} level.
   */
  private volatile boolean fromMemory;

  /**
   * Whether the server was started with the settings that a standby needs to synchronize logical
   * replication slots from the primary.
   */
  private volatile boolean copiesSlots;

  /** Whether the server turns on logical decoding when the first logical slot is created. */
  private volatile boolean decodesOnDemand;

  /**
   * Whether the server was started with {@code hot_standby = off}, so that it can use a lower
   * {@code max_connections} or related limit than its primary.
   */
  private volatile boolean withoutHotStandby;

  /** The major version for which the files were last generated. */
  private volatile int serverVersion = KnownVersions.NEWEST;

  private volatile List<Upstream> peers;
  private volatile String socketDirectories = "";

  public Configuration(MemberId me, PostgresSettings settings, List<Upstream> peers) {
    ServerSettings.check(settings);
    settings
        .clients()
        .lines()
        .forEach(line -> HostAuthentication.objection(line).ifPresent(LOG::warn));
    this.me = me;
    this.keptFiles = new KeptFiles(settings.dataDirectory().toAbsolutePath().normalize());
    this.written = new WrittenFiles(keptFiles);
    this.settings = settings;
    this.fromMemory = isRemoteWrite();
    this.peers = List.copyOf(peers);
  }

  /** Throws the {@link IllegalArgumentException} that {@link #use} would throw, if any. */
  public static void check(PostgresSettings settings) {
    ServerSettings.check(settings);
  }

  /**
   * Uses these settings for all files that are generated from now on.
   *
   * @throws IllegalArgumentException if one of them cannot be used
   */
  public void use(PostgresSettings next) {
    ServerSettings.check(next);
    settings = next;
    reliesOnMemory = reliesOnMemory && isRemoteWrite();
    fromMemory = fromMemory || isRemoteWrite();
  }

  /** Records why the server runs with older settings; empty if it uses the current ones. */
  public void setAside(String reason) {
    setAside = reason;
  }

  /** The reason recorded by {@link #setAside(String)}. */
  public String setAside() {
    return setAside;
  }

  /**
   * Sets whether commits may be confirmed by standbys that have not flushed them yet, as {@code
   * remote_write} requires (S4).
   */
  public void relyOnMemory(boolean next) {
    reliesOnMemory = next && isRemoteWrite();
  }

  /** The value of {@code synchronous_commit} that is in effect. */
  public String synchronousCommit() {
    return isRemoteWrite() && !reliesOnMemory ? "on" : settings.synchronousCommit();
  }

  private boolean isRemoteWrite() {
    return settings.synchronousCommit().equals(REMOTE_WRITE);
  }

  /** Whether one of the operator's {@code hba} lines admits a client for physical replication. */
  public boolean admitsPhysicalReplication() {
    return HbaLines.admitPhysicalReplication(settings.clients().lines());
  }

  /** The servers of the other data members. */
  public List<Upstream> peers() {
    return peers;
  }

  /** The names of the other data members. */
  public List<MemberId> peerNames() {
    return peers.stream().map(Upstream::member).toList();
  }

  /**
   * Returns those of the given limits, such as {@code max_connections}, that are higher than the
   * values that the operator has configured.
   */
  public Map<String, Integer> limitsToLower(Map<String, Integer> limits) {
    return ServerSettings.limitsToLower(settings, limits);
  }

  private Map<String, Integer> limitsToKeep(Map<String, Integer> limits) {
    Map<String, Integer> kept = new HashMap<>(limits);
    if (withoutHotStandby) {
      kept.keySet().removeAll(limitsToLower(limits).keySet());
    }
    return kept;
  }

  public PostgresSettings settings() {
    return settings;
  }

  /**
   * Whether the directory contains configuration files that Regent generated, on this member or on
   * another one.
   */
  public static boolean isIn(Path directory) {
    return Files.exists(directory.resolve(MainFile.STATIC));
  }

  /** Whether this member has generated the directory's configuration files. */
  public static boolean isOf(MemberId me, Path directory) {
    try {
      return FormerConfiguration.read(directory.resolve(MainFile.STATIC))
          .contains(RuntimeSettings.line("cluster_name", me.name()));
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Writes the generated files of a running server again if they are damaged, and returns whether
   * that was necessary.
   */
  public boolean restoreFiles(Path directory) throws IOException {
    return Files.exists(directory.resolve(ControlFile.PATH)) && written.restore(directory);
  }

  public KeptFiles keptFiles() {
    return keptFiles;
  }

  /** Reports the generated files that were edited, and have not been replaced yet. */
  public List<Finding> edits(Path directory) {
    return written.edited(directory).stream()
        .map(file -> KeptFiles.edited(file, WrittenFiles.settingFor(file)))
        .toList();
  }

  /**
   * Gives Regent's settings precedence again, unless an editor has moved {@code postgresql.conf}
   * away. Returns whether a file has changed, so that a running server has to reload it.
   */
  public boolean overrideEdits(Path directory) throws IOException {
    if (!Files.exists(directory.resolve(FormerConfiguration.MAIN))) {
      return false;
    }
    synchronized (MainFile.LOCK) {
      keepAutoSettings(directory);
      return new MainFile(directory).restorePrecedence();
    }
  }

  private void keepAutoSettings(Path directory) throws IOException {
    if (new MainFile(directory).hasAutoSettings()) {
      written.keep(directory.resolve(FormerConfiguration.AUTO));
    }
  }

  /** Keeps what an operator has put in place of Regent's files while the server was stopped. */
  private void keepReplacements(Path directory) throws IOException {
    keepAutoSettings(directory);
    for (String name : List.of(FormerConfiguration.HOSTS, FormerConfiguration.USERS)) {
      String text = FormerConfiguration.readIfPresent(directory.resolve(name));
      if (!text.contains("# Generated by Regent")
          && !Checksummed.isIn(text)
          && !text.trim().isEmpty()) {
        written.keep(directory.resolve(name));
      }
    }
  }

  /** Forgets the generated files while no server runs, because the directory may be replaced. */
  public void forgetFiles(Path directory) {
    written.forget(directory);
  }

  /**
   * Writes all configuration files except {@code regent.runtime.conf}, which holds the settings
   * that change at run time.
   */
  public void generate(Path directory, int majorVersion, Map<String, Integer> limits)
      throws IOException {
    generate(directory, majorVersion, limits, false);
  }

  /**
   * Writes the same configuration files, for a start with or without hot standby.
   *
   * @param limits the minimum values of {@code max_connections} and the related settings for a hot
   *     standby, from {@code pg_control}
   * @param lowerLimits whether the server uses the configured values even if they are below {@code
   *     limits}. The server then runs without hot standby, and accepts no connections until it is
   *     promoted
   */
  public void generate(
      Path directory, int majorVersion, Map<String, Integer> limits, boolean lowerLimits)
      throws IOException {
    if (isOf(me, directory)) {
      keepReplacements(directory);
    }
    withoutHotStandby = lowerLimits;
    serverVersion = majorVersion;
    FormerConfiguration former = new FormerConfiguration(directory);
    copiesSlots =
        ServerSettings.copiesSlots(
            settings, majorVersion, place(directory, limits, former.settings()));
    decodesOnDemand = majorVersion >= LogicalSlots.DECODING_ON_DEMAND;
    List<String> slots = slotsThatKeepWalLevel(directory);
    if (!slots.isEmpty()) {
      LOG.warn(
          "wal_level stays logical, because these logical replication slots need it: "
              + "{}. To lower it, drop them on the primary and run regent restart",
          String.join(", ", slots));
    }
    generateSettings(directory, majorVersion, limits, "");
    writeHostAuthentication(directory, settings.startsOpen());

    // PostgreSQL reads postgresql.auto.conf last, so its settings would override all others.
    Durable.write(directory.resolve(FormerConfiguration.AUTO), MainFile.EMPTY_AUTO);
    if (majorVersion < ServerSettings.ALLOW_ALTER_SYSTEM_SINCE) {
      // ALTER SYSTEM writes a temporary file with this name, so a directory with the same name
      // makes ALTER SYSTEM fail. From version 17 on, allow_alter_system = off has that effect.
      Files.createDirectory(directory.resolve(FormerConfiguration.AUTO + ".tmp"));
    }
    new MainFile(directory).restorePrecedence();
  }

  /**
   * Writes the settings with which the server starts. After a reload, a running server applies
   * those that need no restart.
   *
   * @param reading an id for this version of the file. After the server has read the file, the
   *     setting {@link #READING} has this value
   */
  public void generateSettings(
      Path directory, int majorVersion, Map<String, Integer> limits, String reading)
      throws IOException {
    Map<String, String> former = new FormerConfiguration(directory).settings();
    PostgresSettings now =
        PostgresSettingsBuilder.from(settings).synchronousCommit(synchronousCommit()).build();
    if (PostgresSettings.isAsynchronous(now.synchronousCommit())) {
      new AsynchronousMark(directory).set("");
    }
    written.write(
        directory.resolve(MainFile.STATIC),
        FormerConfiguration.bytes(
            ServerSettings.render(
                    me, now, majorVersion, place(directory, limitsToKeep(limits), former))
                + (withoutHotStandby ? RuntimeSettings.line("hot_standby", "off") : "")
                + (now.own().containsKey(ServerSettings.SOCKETS)
                    ? ""
                    : RuntimeSettings.line(ServerSettings.SOCKETS, socketDirectories))
                + RuntimeSettings.line(FROM_MEMORY, fromMemory ? "on" : "off")
                + RuntimeSettings.line(READING, reading)));
    written.write(
        directory.resolve(FormerConfiguration.USERS),
        HostAuthentication.renderIdent(
            System.getProperty("user.name", "postgres"),
            now.clients().maps(),
            new FormerConfiguration(directory).users()));
  }

  /**
   * Writes the complete configuration into a single file in the scratch directory, so that
   * PostgreSQL can validate it there.
   */
  public void generateWhole(
      Path directory,
      PostgresSettings next,
      int majorVersion,
      Map<String, Integer> limits,
      Path scratch)
      throws IOException {
    Path main = directory.resolve(FormerConfiguration.MAIN);
    String former =
        FormerConfiguration.withPaths(
            FormerConfiguration.read(main).replace(MainFile.INCLUDES, ""), directory);
    String own =
        ServerSettings.render(
            me,
            next,
            majorVersion,
            place(directory, limits, new FormerConfiguration(directory).settings()));
    String last =
        RuntimeSettings.line("data_directory", scratch.toString())
            + RuntimeSettings.line("log_line_prefix", "");
    FormerConfiguration.write(
        scratch.resolve(FormerConfiguration.MAIN),
        former + "\n" + FormerConfiguration.bytes(own + last));
    Files.writeString(scratch.resolve(FormerConfiguration.AUTO), "");
  }

  /**
   * Sets the members that may replicate from this server. Takes effect with the next start or
   * {@link #admit}.
   */
  public void peers(List<Upstream> others) {
    peers = List.copyOf(others);
  }

  private List<HostAuthentication.Peer> peerAddresses() {
    List<HostAuthentication.Peer> found = new ArrayList<>();
    for (Upstream other : peers) {
      boolean membersOnly = settings.startsOpen() && !other.marksConnections();
      other.addresses().forEach(it -> found.add(new HostAuthentication.Peer(it, membersOnly)));
    }
    return found;
  }

  private static ServerSettings.Place place(
      Path directory, Map<String, Integer> limits, Map<String, String> former) throws IOException {
    return new ServerSettings.Place(
        directory, limits, former, LogicalSlots.needingWalLevel(directory));
  }

  /**
   * The logical replication slots that force {@code wal_level = logical} although a lower level is
   * configured.
   */
  public List<String> slotsThatKeepWalLevel(Path directory) throws IOException {
    ServerSettings.Place place =
        place(directory, Map.of(), new FormerConfiguration(directory).settings());
    return ServerSettings.isHeldBySlots(settings, place) ? place.logicalSlots() : List.of();
  }

  /** Whether the running server can have logical slots that are synchronized to standbys. */
  public boolean supportsFailoverSlots() {
    return copiesSlots || decodesOnDemand;
  }

  /**
   * Whether this standby should synchronize failover slots. Synchronization needs {@code
   * hot_standby_feedback}, which holds back vacuum on the primary. So with {@code wal_level =
   * replica} (PostgreSQL 19 and later), synchronization is enabled only while failover slots exist.
   */
  public boolean synchronizesSlots(boolean slotsExist) {
    return (copiesSlots || (decodesOnDemand && slotsExist))
        && !ParameterValues.isOff(settings.own().getOrDefault("hot_standby_feedback", ""));
  }

  /**
   * The settings that Regent would set in a data directory that has not been adopted yet.
   *
   * @param staying the directory's existing settings that the adoption keeps
   */
  public Map<String, String> inForce(Path directory, int majorVersion, Map<String, String> staying)
      throws IOException {
    return ServerSettings.inForce(me, settings, majorVersion, place(directory, Map.of(), staying));
  }

  /** Reads the run-time settings that were last written. */
  public RuntimeSettings runtime(Path directory) throws IOException {
    Path file = directory.resolve(MainFile.RUNTIME);
    return Files.exists(file)
        ? RuntimeSettings.parse(new String(Files.readAllBytes(file), StandardCharsets.UTF_8))
        : RuntimeSettings.EMPTY;
  }

  public interface Change {
    RuntimeSettings of(RuntimeSettings old) throws IOException;
  }

  /** Changes the run-time settings. The server applies them with the next reload. */
  public void changeRuntime(Path directory, Change change) throws IOException {
    changeRuntime(directory, () -> true, change);
  }

  /**
   * Changes the run-time settings, unless this request has been superseded. A late request must not
   * undo a newer one (S5, S6).
   *
   * @param newest returns false once a newer request has been made
   */
  public synchronized void changeRuntime(Path directory, BooleanSupplier newest, Change change)
      throws IOException {
    if (!newest.getAsBoolean()) {
      throw new SupersededException("the change of PostgreSQL's settings");
    }
    restoreFiles(directory); // The change must not be based on a damaged file.
    written.write(
        directory.resolve(MainFile.RUNTIME),
        FormerConfiguration.bytes(change.of(runtime(directory)).render()));
  }

  /**
   * Removes the upstream from the run-time settings before a promotion.
   *
   * @param ordered whether the promotion is still wanted. If it is not, the server may already
   *     follow another primary and must keep that upstream
   * @return the previous settings, which stay in effect until the next reload
   */
  public synchronized RuntimeSettings endStreaming(Path directory, BooleanSupplier ordered)
      throws IOException {
    restoreFiles(directory);
    RuntimeSettings before = runtime(directory);
    if (before.streams() || !before.replayDelay().isEmpty()) {
      changeRuntime(directory, ordered, RuntimeSettings::detached);
    }
    return before;
  }

  /**
   * Sets {@code wal_retrieve_retry_interval} on a primary to PostgreSQL's default, unless the
   * operator has configured a value. On a primary, this setting is the delay before a failed
   * subscription is retried. The 100 ms that Regent uses on standbys would retry it far too often.
   * The next start restores the 100 ms.
   *
   * @param isPrimary whether the server is still the primary. It is checked under the lock, so that
   *     a server that was just restarted as a standby is not affected
   * @return whether the file has changed, so that the server has to reload it
   */
  public synchronized boolean usePrimaryRetryInterval(
      Path directory, Deadline.Condition<Exception> isPrimary) throws Exception {
    String interval =
        settings.own().containsKey(RuntimeSettings.RETRY_INTERVAL)
            ? ""
            : RuntimeSettings.DEFAULT_RETRY_INTERVAL;
    if (runtime(directory).retryInterval().equals(interval) || !isPrimary.holds()) {
      return false;
    }
    changeRuntime(directory, old -> old.withRetryInterval(interval));
    return true;
  }

  /**
   * Rewrites {@code pg_hba.conf} to open or block client access. The change takes effect with the
   * next reload.
   *
   * @param order the id of this request. After the reload, the setting {@link
   *     RuntimeSettings#CLIENTS} has this value
   */
  public void admit(Path directory, boolean clients, String order) throws IOException {
    writeHostAuthentication(directory, clients);
    // The id is written after pg_hba.conf, and PostgreSQL reads the settings before pg_hba.conf. So
    // if a session shows this id, PostgreSQL has also read the new pg_hba.conf.
    changeRuntime(directory, old -> old.withClients(order));
  }

  private void writeHostAuthentication(Path directory, boolean clients) throws IOException {
    written.write(
        directory.resolve(FormerConfiguration.HOSTS), hostAuthentication(directory, clients));
  }

  /** Whether {@code pg_hba.conf} already has the content that {@link #admit} would write. */
  public boolean admits(Path directory, boolean clients) throws IOException {
    return FormerConfiguration.read(directory.resolve(FormerConfiguration.HOSTS))
        .equals(Checksummed.of(hostAuthentication(directory, clients)));
  }

  private String hostAuthentication(Path directory, boolean clients) throws IOException {
    String own = HostAuthentication.render(peerAddresses(), settings.tls().enabled());
    return clients ? own + clientLines(directory) : own;
  }

  /**
   * The lines for clients. The operator's own lines come first, because the first matching line
   * decides.
   */
  private String clientLines(Path directory) throws IOException {
    PostgresSettings.Clients rules = settings.clients();
    Optional<String> former = new FormerConfiguration(directory).hosts();
    List<String> lines = new ArrayList<>(rules.lines());
    rules.networks().stream().map(HostAuthentication::ofPooler).forEach(lines::add);
    // An adopted pg_hba.conf replaces the networks, whose default would admit every address.
    if (rules.admitsSuperuser() && former.isEmpty()) {
      rules.networks().stream()
          .map("host all postgres %s scram-sha-256"::formatted)
          .forEach(lines::add);
    }
    return FormerConfiguration.bytes(HostAuthentication.firstClientRules(lines))
        + former.orElse(HostAuthentication.clientsFrom(rules.networks()));
  }

  /** Whether archiving is idempotent: archiving the same file a second time succeeds. */
  public boolean archivesAgain() {
    return ArchiveCommand.isIdempotent(settings.own(), serverVersion);
  }

  /** The operator's {@code archive_command}; empty if there is none. */
  public String archiveCommand() {
    return ArchiveCommand.archive(settings.own());
  }

  /** The operator's {@code restore_command}; empty if there is none. */
  public String restoreCommand() {
    return ArchiveCommand.restore(settings.own());
  }

  /**
   * The directories of additional Unix-domain sockets for administrators: the configured {@code
   * unix_socket_directories}, or else the directory that {@code psql} uses by default. Clients are
   * rejected on these sockets.
   */
  public List<Path> socketFolders() {
    String usual = Files.isWritable(DEBIAN) ? DEBIAN.toString() : "/tmp";
    return Stream.of(settings.own().getOrDefault(ServerSettings.SOCKETS, usual).split(",", -1))
        .map(String::strip)
        .filter(folder -> !folder.isEmpty())
        .map(Path::of)
        .toList();
  }

  /**
   * Records the socket directories that are passed on the server's command line. The configuration
   * file must repeat the same value, or PostgreSQL would log at every reload that the file contains
   * errors.
   */
  public void noteSockets(String directories) {
    socketDirectories = directories;
  }

  public int port() {
    return settings.port();
  }
}
