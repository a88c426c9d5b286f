package dev.regent.node.addon.backup.member;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.find.NameStore;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.DatabaseHost;
import dev.regent.node.addon.backup.repository.PgBackRest;
import dev.regent.node.addon.backup.repository.PgBackRestNetwork;
import dev.regent.node.addon.backup.repository.PgBackRestOptions;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.restore.Capacity;
import dev.regent.node.addon.backup.rollback.UndoCheck;
import dev.regent.node.api.Check;
import dev.regent.node.api.MemberContext;
import dev.regent.node.api.MemberExtension;
import dev.regent.node.api.ServerExtension;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.PeriodicJob.Plan;
import dev.regent.node.postgres.config.KeptFiles;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.server.Route;

/** Connects the backup work to a running member. */
public final class BackupExtension implements MemberExtension {
  private static final String PREFIX = "backup.";
  private static final Duration TICK = RepositoryJobs.TICK;

  /** The first version 2.x of pgBackRest that accepts a bucket name with a dot. */
  private static final int DOTTED_BUCKETS_SINCE = 58;

  private final MemberContext member;
  private final RepositoryJobs first;
  private final RepositoryJobs second;
  private final WalRelay relay;
  private final PgBackRestServer server;
  private final BackupReport report;
  private final SecondReport secondReport;
  private final KeptFiles keptFiles;

  /**
   * The configuration from which {@link #settings} was read. Each {@code regent reload} produces a
   * new object, so comparing the references detects a reload.
   */
  private volatile WrittenSettings written;

  private volatile BackupSettings settings;

  /** The {@link #connectionInputs} at the time that pgBackRest's configuration was written. */
  private List<String> openedFor = List.of();

  private BackupExtension(MemberContext member) {
    this.member = member;
    Semaphore restoreTest = new Semaphore(1);
    BackupProblems ofSecond = new BackupProblems();
    this.first = new RepositoryJobs(member, new BackupProblems(), Optional.empty(), restoreTest);
    this.relay = new WalRelay(ofSecond, member::status, first::ifAvailable);
    this.second = new RepositoryJobs(member, ofSecond, Optional.of(relay), restoreTest);
    this.server = new PgBackRestServer(first.problems);
    this.report = new BackupReport(first.watch, first.problems);
    this.secondReport = new SecondReport(second.watch, ofSecond, relay);
    this.keptFiles = new KeptFiles(member.settings().postgres().dataDirectory());
    keptFiles.onChange(member::record);
    this.written = member.settingsInForce();
    this.settings = read(written, member);
    openRepositories(); // PostgreSQL may need the configuration file as soon as it starts.
  }

  /**
   * Creates the extension. The members of a shared arbiter get no backup extension, because its
   * background jobs would need threads for every cluster.
   */
  public static MemberExtension of(MemberContext member) {
    return member.isShared() ? MemberExtension.NONE : new BackupExtension(member);
  }

  private static BackupSettings read(WrittenSettings written, MemberContext member) {
    Map<String, Object> values = new HashMap<>();
    written
        .values()
        .forEach(
            (key, value) -> {
              if (key.startsWith(PREFIX)) {
                values.put("regent." + key, value);
              }
            });
    return BackupSection.read(
        ConfigFactory.parseMap(values)
            .withFallback(
                ConfigFactory.parseString("regent.backup { options {}, second.options {} }")),
        member.settings());
  }

  @Override
  public CompletionStage<Optional<String>> objection(OperatorCommand command) {
    return command instanceof OperatorCommand.UndoRestore
        ? member
            .clusterStatus()
            .thenApplyAsync(
                status -> UndoCheck.objection(member.settings(), status),
                Threads.virtualPerTask("checking a command"))
        : CompletableFuture.completedStage(Optional.empty());
  }

  @Override
  public void checkReload(Config configuration) {
    BackupSettings next = BackupSection.read(configuration, member.settings());
    if (next.repository().isPresent() && member.server().isPresent()) {
      try {
        for (BackupSettings each : next.all()) {
          var unused = new PgBackRestOptions(each).ofClient(each.repository().orElseThrow());
          requireUsableBucketName(each);
        }
      } catch (IOException e) {
        throw new SettingsException(Failures.describe(e));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  static void requireUsableBucketName(BackupSettings settings)
      throws IOException, InterruptedException {
    if (settings.repository().orElse(null) instanceof BackupSettings.Location.Bucket bucket
        && bucket.name().contains(".")
        && settings.option("repo1-storage-verify-tls").isEmpty()
        && settings.option("repo1-s3-verify-tls").isEmpty()
        && !new PgBackRest(List.of(settings.program())).isAtLeast(DOTTED_BUCKETS_SINCE)) {
      throw new BackupException(
          (settings.isSecond() ? "regent.backup.second" : "regent.backup")
              + ".repository: this version of pgBackRest cannot use a bucket name with a dot:"
              + " install pgBackRest 2.58 or later on every member, or use another bucket");
    }
  }

  @Override
  public List<Check> checks() {
    return List.of(
        new IgnoredOptions(first::repository),
        () ->
            new IgnoredOptions(second::repository)
                .findings().stream().map(SecondReport::adapt).toList(),
        () ->
            first
                .watch
                .view()
                .flatMap(
                    it ->
                        BackupFindings.ofReplacedFutureBackup(
                            it.catalog().backups(), Instant.now()))
                .stream()
                .toList(),
        new EditedConfiguration(settings.folder()),
        new BackupPort(member, this::servers, () -> settings.port()));
  }

  @Override
  public List<Plan> backgroundJobs() {
    Job names = new Job("storing the names of tables", new NameStore(settings)::update);
    Job apply = new Job("applying the backup settings", this::applySettings);
    Job send = new Job("sending WAL to the second backup repository", this::relayWal);
    List<Plan> plans = new ArrayList<>();
    plans.add(
        new Plan("backup-settings", apply, TICK, Duration.ofMinutes(15), this::mayHaveChanged));
    if (member.server().isPresent()) {
      plans.add(
          new Plan(
              "table-names",
              names,
              Duration.ofMinutes(1),
              Duration.ofHours(1),
              () -> settings.repository().isPresent()));
      plans.addAll(first.plans(""));
      plans.addAll(second.plans(BackupSettings.SECOND));
      plans.add(new Plan("wal-relay", send, TICK, Duration.ofHours(1), second::isOpen));
    }
    return plans;
  }

  @SuppressWarnings("ReferenceEquality") // Each reload creates a new object.
  private boolean mayHaveChanged() {
    return member.settingsInForce() != written || settings.repository().isPresent();
  }

  @SuppressWarnings("ReferenceEquality") // Even an unchanged reload must reread the secrets.
  private void applySettings() throws IOException, InterruptedException {
    WrittenSettings now = member.settingsInForce();
    if (now != written) {
      BackupSettings next = read(now, member);
      written = now;
      if (!next.equals(settings)) {
        first.forget();
        second.forget();
        secondReport.forget();
      }
      settings = next;
      openRepositories();
    } else if (!connectionInputs().equals(openedFor)) {
      openRepositories();
    }
    if (!first.isOpen()) {
      first.open(Optional.of(settings));
    }
    if (!second.isOpen()) {
      second.open(settings.second());
    }
    new EditedConfiguration(settings.folder()).moveReplacedTo(keptFiles);
    List<MemberId> clients = member.memberList().names(Member.Role.DATA);
    server.update(settings, clients.stream().map(MemberId::name).toList());
  }

  private List<Member> servers() {
    return member.server().isPresent()
        ? PgBackRestNetwork.servers(settings, member.others())
        : List.of();
  }

  /** The values in pgBackRest's configuration that can change without a reload. */
  private List<String> connectionInputs() {
    return Stream.concat(
            servers().stream().map(it -> PgBackRestNetwork.host(it.host())),
            Stream.of(SpareCredentials.folderInUse(settings.node().tls()).toString()))
        .toList();
  }

  private void openRepositories() {
    openedFor = connectionInputs();
    first.open(Optional.of(settings));
    second.open(settings.second());
  }

  private void relayWal() throws InterruptedException {
    Optional<Repository> current = second.repository();
    if (current.isPresent()) {
      relay.run(current.get(), second.watch.usableStanza());
    }
  }

  @Override
  public List<Route> routes() {
    PostgresSettings postgres = member.settings().postgres();
    InstalledVersions installed =
        new InstalledVersions(postgres.binaries(), postgres.dataDirectory());
    return List.of(
        BackupRoutes.of(
            () -> DatabaseHost.of(postgres, server.port()), () -> Capacity.of(settings, installed)),
        new PrimaryTaskRoutes(
                (task, progress) -> (task.isForSecond() ? second : first).run(task, progress))
            .routes());
  }

  @Override
  public MemberStatus describe(MemberStatus status) {
    BackupSettings now = settings;
    MemberStatus described = now.repository().isEmpty() ? status : report.describe(status, now);
    return now.second()
        .filter(BackupSettings::takesBackups)
        .map(it -> secondReport.describe(described, it))
        .orElse(described);
  }

  @Override
  public ServerExtension server() {
    return new ServerExtension() {
      @Override
      public WalUsage.Archive describe(WalUsage.Archive archive) {
        BackupSettings now = settings;
        return now.takesBackups() ? report.describe(archive, member.status(), now) : archive;
      }
    };
  }

  @Override
  public void registerMetrics(PrometheusRegistry registry) {
    report.registerMetrics(registry, "regent_backup_");
    secondReport.registerMetrics(registry, () -> second.isOpen() && member.serves());
  }
}
