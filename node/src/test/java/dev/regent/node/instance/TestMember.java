package dev.regent.node.instance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.core.values.ReplicationView;
import dev.regent.core.values.Retention;
import dev.regent.node.addon.upgrade.server.UpgradeSteps;
import dev.regent.node.jobs.JobHealth;
import dev.regent.node.jobs.PeriodicJob.Plan;
import dev.regent.node.network.tls.TestCertificates;
import dev.regent.node.postgres.catalog.Databases;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.programs.ServerSocketFolder;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.Tls;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.testing.Await;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member with a real PostgreSQL server, all of it in a temporary folder. */
public final class TestMember implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TestMember.class);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STREAMING_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  public final MemberId me;
  public final PostgresSettings settings;
  public JdbcPostgres postgres;
  private final List<Thread> jobs = new ArrayList<>();

  private TestMember(
      String name, Path folder, Path binaries, boolean startsOpen, Map<String, String> own)
      throws IOException {
    this(name, folder, binaries, startsOpen, own, "on");
  }

  private TestMember(
      String name,
      Path folder,
      Path binaries,
      boolean startsOpen,
      Map<String, String> own,
      String synchronousCommit)
      throws IOException {
    me = new MemberId(name);
    Path home = Files.createDirectories(folder.resolve(name));
    Path secrets = Files.createDirectories(home.resolve("secrets"));
    for (String role : List.of("superuser", "replicator", "rewind", "app")) {
      Files.writeString(secrets.resolve(role), role + ":it's \\secret\n");
    }
    TestCertificates certificates = new TestCertificates(folder.resolve("certificates"));
    certificates.issue(me, Instant.now());
    settings =
        new PostgresSettings(
            binaries,
            home.resolve("data"),
            FreePorts.choose(),
            secrets,
            home.resolve("promote_me"),
            synchronousCommit,
            Duration.ZERO,
            Duration.ofSeconds(1),
            Duration.ofSeconds(60), // A busy machine may need this long to stop a server.
            Duration.ofDays(8),
            500,
            true,
            true,
            startsOpen,
            new PostgresSettings.Clients(List.of("0.0.0.0/0", "::/0"), List.of()),
            PostgresSettings.Remote.NONE,
            own,
            new Tls(true, certificates.folder(me), home.resolve("spare-certificates")),
            ConnectionTimeouts.DEFAULT);
    postgres = reborn();
  }

  /** Creates a member, or skips the test with a reason if no server can be run. */
  public static TestMember member(String name, Path folder) throws Exception {
    return member(name, folder, true);
  }

  private static TestMember member(String name, Path folder, boolean startsOpen) throws Exception {
    assumeNotRoot();
    Map<String, String> own = Map.of("max_connections", "30");
    return new TestMember(name, folder, Binaries.installed(), startsOpen, own);
  }

  /** Creates a member with these PostgreSQL settings. */
  public static TestMember member(String name, Path folder, Map<String, String> own)
      throws Exception {
    assumeNotRoot();
    return new TestMember(name, folder, Binaries.installed(), true, own);
  }

  /** Creates a member with the commit level {@code remote_write}. */
  public static TestMember remoteWriting(String name, Path folder) throws Exception {
    assumeNotRoot();
    return new TestMember(name, folder, Binaries.installed(), true, Map.of(), "remote_write");
  }

  /** Creates a member with the commit level {@code remote_apply}. */
  public static TestMember remoteApplying(String name, Path folder) throws Exception {
    assumeNotRoot();
    return new TestMember(name, folder, Binaries.installed(), true, Map.of(), "remote_apply");
  }

  /**
   * Starts a primary with blocked clients and a background worker that PostgreSQL's views do not
   * show.
   */
  public static TestMember shutPrimaryWithAWorker(String name, Path folder) throws Exception {
    assumeNotRoot();
    Map<String, String> own = Map.of("shared_preload_libraries", "pg_prewarm");
    return new TestMember(name, folder, Binaries.installed(), false, own).asFirstPrimary();
  }

  /** Creates a member with minimal binaries that listens only on the loopback address. */
  public static TestMember bareMember(String name, Path folder) throws Exception {
    assumeNotRoot();
    return new TestMember(
        name,
        folder,
        Binaries.bare(Files.createDirectories(folder.resolve(name))),
        true,
        Map.of("listen_addresses", "127.0.0.1", "unix_socket_directories", ""));
  }

  /** Creates a member of this major version. */
  public static TestMember ofVersion(int major, String name, Path folder) throws Exception {
    assumeNotRoot();
    return new TestMember(name, folder, binaries(major, folder), true, Map.of());
  }

  /** Creates a member of this major version that preloads a library. */
  public static TestMember ofVersion(int major, String name, Path folder, String library)
      throws Exception {
    return ofVersion(major, name, folder, Map.of("shared_preload_libraries", library));
  }

  /** Creates a member of this major version with these PostgreSQL settings. */
  public static TestMember ofVersion(int major, String name, Path folder, Map<String, String> own)
      throws Exception {
    assumeNotRoot();
    return new TestMember(name, folder, binaries(major, folder), true, own);
  }

  private static Path binaries(int major, Path folder) throws Exception {
    boolean isFromMaven = major == KnownVersions.NEWEST && !Binaries.isChosen(major);
    return isFromMaven ? Binaries.newest(folder) : Binaries.of(major);
  }

  private static void assumeNotRoot() {
    assumeTrue(
        !System.getProperty("user.name", "").equals("root"),
        "SKIPPED: PostgreSQL refuses to run as root; run this as another user");
  }

  /** Starts the first primary of a new database system. */
  public static TestMember primary(String name, Path folder) throws Exception {
    return member(name, folder).asFirstPrimary();
  }

  /** Starts the first primary of a new database system, with clients blocked. */
  public static TestMember shutPrimary(String name, Path folder) throws Exception {
    return member(name, folder, false).asFirstPrimary();
  }

  /** Initializes a new database system and promotes it. */
  public TestMember asFirstPrimary() {
    DataTemplates.fill(me, settings, () -> ask("initialize", postgres.directory().initialize()));
    ask("start", postgres.server().start());
    promote(new Epoch(1));
    postgres.server().admitInside(true);
    return this;
  }

  /** Clones the primary, and waits until this member streams from it. */
  public TestMember asStandbyOf(TestMember primary) throws Exception {
    cloneFrom(primary);
    ask("start", postgres.server().start());
    ask("follow", postgres.replication().follow(primary.upstream()));
    primary.awaitStreaming(this);
    deleteReplacedData();
    return this;
  }

  /**
   * Compares and deletes the directories that clones have replaced, as a node does periodically.
   */
  public void deleteReplacedData() throws Exception {
    for (Plan plan : postgres.backgroundJobs()) {
      if (plan.actor().equals("replaced-data")) {
        run(plan);
      }
    }
  }

  /** Like an actor, runs a job on only one thread at a time. */
  private static void run(Plan plan) throws Exception {
    synchronized (plan) {
      plan.job().action().run();
    }
  }

  /** Promotes with the timeline that the epoch gets if there has never been a forced promotion. */
  public PromotionRecord promote(Epoch epoch) {
    return ask("promote", postgres.server().promote(epoch, Math.toIntExact(epoch.place() + 1)));
  }

  /** Clones the source without preserving anything. */
  public DataDirectory.Present cloneFrom(TestMember source) {
    return ask("clone", postgres.directory().cloneFrom(source.upstream(), Retention.NONE));
  }

  /** Rewinds the data directory without preserving anything. */
  public DataDirectory.Present rewindTo(TestMember primary) {
    return ask("rewind", postgres.directory().rewindTo(primary.upstream(), Retention.NONE));
  }

  public Copy copy() {
    DataDirectory there = ask("inspect", postgres.directory().inspect());
    return ((DataDirectory.Present) there).copy().orElseThrow();
  }

  /** Waits until the standby streams from this member. */
  public void awaitStreaming(TestMember standby) throws Exception {
    String name = standby.copy().applicationName();
    new Await(POLL_INTERVAL)
        .until(
            "%s streams".formatted(name),
            STREAMING_TIMEOUT,
            () -> standby(name).equals("streaming"));
  }

  /** Returns the standby's state, which is empty if a busy machine has made the query time out. */
  private String standby(String name) {
    return postgres
        .replication()
        .poll()
        .thenApply(view -> view.standby(name).map(ReplicationView.Standby::state).orElse(""))
        .exceptionally(
            failure -> {
              LOG.info("{} has not reported its standbys", me, failure);
              return "";
            })
        .toCompletableFuture()
        .join();
  }

  /** Simulates a restarted node, which knows nothing of the server that this one has started. */
  public JdbcPostgres reborn() {
    return with(settings.binaries());
  }

  /** Simulates a restarted node with other settings. */
  public JdbcPostgres reborn(PostgresSettings others) {
    return create(others, List.of());
  }

  private JdbcPostgres create(PostgresSettings with, List<Upstream> peers) {
    JdbcPostgres created = new JdbcPostgres(me, with, peers, new JobHealth());
    created.extend(new UpgradeSteps(me, with, created.context(), Optional::empty));
    jobs.add(Thread.ofVirtual().start(() -> runBackgroundJobs(created)));
    return created;
  }

  /**
   * Runs the jobs without their actors. The analysis would change the tables of every test, and
   * measuring a clone this often would slow it down.
   */
  private static void runBackgroundJobs(JdbcPostgres server) {
    List<Plan> plans =
        server.backgroundJobs().stream()
            .filter(it -> !List.of("after-promotion", "clone-progress").contains(it.actor()))
            .toList();
    try {
      while (true) {
        for (Plan plan : plans) {
          if (plan.isNeeded().getAsBoolean()) {
            run(plan);
          }
        }
        Deadline.pause(Duration.ofMillis(20));
      }
    } catch (InterruptedException e) {
      // The member is closed.
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  /** Simulates a restarted node with other binaries. */
  public JdbcPostgres with(Path binaries) {
    PostgresSettings others =
        new PostgresSettings(
            binaries,
            settings.dataDirectory(),
            settings.port(),
            settings.secrets(),
            settings.triggerFile(),
            settings.synchronousCommit(),
            settings.replayPatience(),
            settings.probeDeadline(),
            settings.stopDeadline(),
            settings.backupOverdue(),
            settings.cloneLimit(),
            settings.analyzesAfterPromotion(),
            settings.reindexesAfterAdoption(),
            settings.startsOpen(),
            settings.clients(),
            settings.remote(),
            settings.own(),
            settings.tls(),
            settings.timeouts());
    List<Upstream> peers =
        Stream.of("one", "two", "three")
            .filter(name -> !name.equals(me.name()))
            .map(name -> new Upstream(new MemberId(name), "127.0.0.1", 0))
            .toList();
    return create(others, peers);
  }

  public Upstream upstream() {
    return new Upstream(me, "127.0.0.1", settings.port());
  }

  /** Opens a logical replication connection, like a CDC client. */
  public Connection decoder() throws SQLException {
    Properties properties = new Properties();
    properties.setProperty("user", "decoder");
    properties.setProperty("password", "decoder");
    properties.setProperty("replication", "database");
    properties.setProperty("preferQueryMode", "simple");
    properties.setProperty("assumeMinServerVersion", "15");
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:%d/app".formatted(settings.port()), properties);
  }

  public Connection app() throws SQLException {
    return session("app", "app", "app:it's \\secret");
  }

  /**
   * Opens a client session. Like a fence that admits clients, it first resumes suspended processes.
   */
  public Connection session(String database, String user, String password) throws SQLException {
    postgres.server().admitInside(true);
    return reader(database, user, password);
  }

  /** Opens a client session on a standby, with a short timeout. */
  public Connection reader(String database, String user, String password) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:postgresql://127.0.0.1:%d/%s%sloginTimeout=20"
            .formatted(settings.port(), database, database.contains("?") ? "&" : "?"),
        user,
        password);
  }

  /** Runs a plain checkpoint, unlike {@link #postgres}, whose checkpoint prepares a stop. */
  public void checkpoint() throws SQLException, IOException {
    try (Session session = superuser()) {
      session.timeout(Duration.ZERO);
      session.run("checkpoint");
    }
  }

  public Session superuser() throws SQLException, IOException {
    return sessions().open(TIMEOUT);
  }

  /** Runs the statements with which this advice ends, after a colon. All must succeed. */
  public void pasteIntoPsql(String remedy) throws IOException, InterruptedException {
    Path script = Files.createTempFile(settings.dataDirectory().getParent(), "advice", ".sql");
    Files.writeString(script, remedy.replaceFirst(".*?: (?=\\\\connect|[A-Z]{4})", ""));
    Path socket = new ServerSocketFolder(settings.dataDirectory(), settings.port()).socket;
    String server = "host=%s port=%d user=postgres".formatted(socket.getParent(), settings.port());
    List<String> command =
        List.of("psql", "-Xv", "ON_ERROR_STOP=1", "-f", script.toString(), server);
    var unused = postgres.context().versions().commands().run(TIMEOUT, command);
  }

  public Sessions sessions() {
    return new Sessions(
        settings,
        new ServerSocketFolder(settings.dataDirectory(), settings.port()).socket,
        () -> Databases.in(settings.dataDirectory()),
        new Secrets(settings.secrets(), settings.dataDirectory()));
  }

  public void app(String sql) throws SQLException {
    try (Connection connection = app();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Returns the first value of a query that the application's role runs. */
  public String appText(String query) throws SQLException {
    try (Connection connection = app();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getString(1);
    }
  }

  /** Returns the first value of a query that a superuser runs. */
  public String superuserText(String query) throws SQLException, IOException {
    try (Session session = superuser()) {
      return session.text(query);
    }
  }

  /** Creates the table {@code damaged} with 200 bytes per row, and overwrites a part of a page. */
  public void createDamagedTable(int rows, long offset) throws SQLException, IOException {
    // Autovacuum would dirty the page in shared buffers, and a checkpoint would then repair it.
    app(
        "create table damaged with (autovacuum_enabled = off)"
            + " as select repeat('x', 200) from generate_series(1, %d)".formatted(rows));
    checkpoint();
    Path path = settings.dataDirectory().resolve(appText("select pg_relation_filepath('damaged')"));
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(offset);
      file.writeInt(7);
    }
  }

  /** Waits for the result, and logs how long it took. */
  public <T> T ask(String what, CompletionStage<T> stage) {
    long start = System.nanoTime();
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof PostgresException failure ? failure : e;
    } finally {
      LOG.info("{} {}: {} ms", me, what, (System.nanoTime() - start) / 1e6);
    }
  }

  @Override
  public void close() {
    jobs.forEach(Thread::interrupt);
    ask("kill", postgres.server().kill());
    postgres
        .server()
        .admitInside(true); // Ends the thread and the shell that suspend the server's workers.
  }
}
