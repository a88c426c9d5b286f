package dev.regent.node.addon.backup.member;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.find.NameStore;
import dev.regent.node.addon.backup.member.BackupProblems.Activity;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.DatabaseHost;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.PgBackRest;
import dev.regent.node.addon.backup.repository.PgBackRestNetwork;
import dev.regent.node.addon.backup.repository.PgBackRestOptions;
import dev.regent.node.addon.backup.repository.PrimaryTask;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.RepositoryWriter;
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
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.server.Route;

/** Connects the backup work to a running member. */
public final class BackupExtension implements MemberExtension {
  private static final String PREFIX = "backup.";
  private static final Duration TICK = Duration.ofSeconds(1);

  /** The first version 2.x of pgBackRest that accepts a bucket name with a dot. */
  private static final int DOTTED_BUCKETS_SINCE = 58;

  private final MemberContext member;
  private final BackupProblems problems = new BackupProblems();
  private final PgBackRestServer server = new PgBackRestServer(problems);
  private final RepositoryWatch watch;
  private final ScheduledWork work;
  private final BackupReport report;
  private final KeptFiles keptFiles;

  /**
   * The configuration from which {@link #settings} was read. Each {@code regent reload} produces a
   * new object, so comparing the references detects a reload.
   */
  private volatile WrittenSettings written;

  private volatile BackupSettings settings;

  /** Empty on an arbiter, and unless Regent takes backups. */
  private volatile Optional<Repository> repository = Optional.empty();

  /** The {@link #connectionInputs} at the time that pgBackRest's configuration was written. */
  private List<String> openedFor = List.of();

  private BackupExtension(MemberContext member) {
    this.member = member;
    this.watch =
        new RepositoryWatch(problems, member.settings().postgres().dataDirectory(), member::server);
    this.work = new ScheduledWork(member, watch, problems);
    this.report = new BackupReport(watch, problems);
    this.keptFiles = new KeptFiles(member.settings().postgres().dataDirectory());
    keptFiles.onChange(member::record);
    this.written = member.settingsInForce();
    this.settings = read(written, member);
    openRepository(); // PostgreSQL may need the configuration file as soon as it starts.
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
            .withFallback(ConfigFactory.parseString("regent.backup.options {}")),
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
        var unused = new PgBackRestOptions(next).ofClient(next.repository().get());
        requireUsableBucketName(next);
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
          "regent.backup.repository: this version of pgBackRest cannot use a bucket name with a dot:"
              + " install pgBackRest 2.58 or later on every member, or use another bucket");
    }
  }

  @Override
  public List<Check> checks() {
    return List.of(
        new IgnoredOptions(() -> repository),
        () ->
            watch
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
    Job read = new Job("reading the backup repository", this::readRepository);
    Job schedule = new Job("running the backup schedule", this::runSchedule);
    Plan onEveryMember =
        new Plan("backup-settings", apply, TICK, Duration.ofMinutes(15), this::mayHaveChanged);
    return member.server().isEmpty()
        ? List.of(onEveryMember)
        : List.of(
            onEveryMember,
            new Plan(
                "table-names",
                names,
                Duration.ofMinutes(1),
                Duration.ofHours(1),
                () -> settings.repository().isPresent()),
            new Plan("repository-watch", read, TICK, Duration.ofHours(1), this::takesBackups),
            // A large backup takes days. BackupReport reports an overdue one much earlier.
            new Plan("backup-schedule", schedule, TICK, Duration.ofDays(7), this::takesBackups));
  }

  @SuppressWarnings("ReferenceEquality") // Each reload creates a new object.
  private boolean mayHaveChanged() {
    return member.settingsInForce() != written || settings.repository().isPresent();
  }

  private boolean takesBackups() {
    return repository.isPresent();
  }

  @SuppressWarnings("ReferenceEquality") // Even an unchanged reload must reread the secrets.
  private void applySettings() throws IOException, InterruptedException {
    WrittenSettings now = member.settingsInForce();
    if (now != written) {
      BackupSettings next = read(now, member);
      written = now;
      if (!next.equals(settings)) {
        problems.clear();
        watch.forget();
      }
      settings = next;
      openRepository();
    } else if (repository.isEmpty() || !connectionInputs().equals(openedFor)) {
      openRepository();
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

  private void openRepository() {
    openedFor = connectionInputs();
    try {
      repository =
          settings.takesBackups() && member.server().isPresent()
              ? Optional.of(Repository.ofNode(settings))
              : Optional.empty();
    } catch (IOException e) {
      repository = Optional.empty();
      problems.report(
          Activity.READING,
          Finding.warning(
              ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE,
              "pgBackRest's configuration cannot be generated: " + Failures.describe(e),
              "correct that file or its permissions, or free disk space"));
    }
  }

  private void readRepository() throws InterruptedException {
    Optional<Repository> current = repository;
    if (current.isPresent()) {
      watch.poll(current.get(), member.status());
    }
  }

  private void runSchedule() throws Exception {
    Optional<Repository> current = repository;
    if (current.isPresent()) {
      work.run(current.get());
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
        new PrimaryTaskRoutes(this::runForStandby).routes());
  }

  private Optional<String> runForStandby(PrimaryTask task, Consumer<String> progress)
      throws IOException, InterruptedException {
    Optional<Repository> current = repository;
    if (current.isEmpty() || !member.serves()) {
      throw new BackupException(
          "this member does not accept clients, or has no backup repository: see regent status");
    }
    LiveCluster cluster = LiveCluster.onPrimary(current.get());
    RepositoryWriter writer = RepositoryWriter.onPrimary(current.get());
    switch (task.kind()) {
      case PrimaryTask.ARCHIVE -> cluster.archiveNow();
      case PrimaryTask.EXPIRE -> writer.expire(progress);
      case PrimaryTask.ANNOTATE -> writer.annotate(task.argument(), progress);
      case PrimaryTask.INIT -> watch.startAgain(current.get(), member.status());
      default -> {
        Backup backup = cluster.backUp(task.kind(), progress);
        if (task.expires()) {
          writer.expire(progress);
        }
        return Optional.of(backup.label());
      }
    }
    return Optional.empty();
  }

  @Override
  public MemberStatus describe(MemberStatus status) {
    BackupSettings now = settings;
    return now.repository().isEmpty() ? status : report.describe(status, now);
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
    report.registerMetrics(registry);
  }
}
