package dev.regent.node.instance;

import dev.regent.core.report.Change;
import dev.regent.core.values.Health;
import dev.regent.node.api.ServerExtension;
import dev.regent.node.instance.api.Diagnostics;
import dev.regent.node.instance.api.PendingUpdate;
import dev.regent.node.instance.catalog.Caveats;
import dev.regent.node.instance.catalog.DamagedFiles;
import dev.regent.node.instance.catalog.DatabaseScan;
import dev.regent.node.instance.catalog.MissingLocales;
import dev.regent.node.instance.health.Examinations;
import dev.regent.node.instance.health.LoginProbe;
import dev.regent.node.instance.health.Probes;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.replication.ArchiveCheck;
import dev.regent.node.instance.roles.PasswordCheck;
import dev.regent.node.instance.wal.RecoveryWal;
import dev.regent.node.postgres.config.MainFile;
import dev.regent.node.postgres.programs.ServerVersion;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.status.SavedWalFolder;
import dev.regent.protocol.values.Suspect;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Implements {@link Diagnostics}. */
final class DiagnosticOperations implements Diagnostics {
  /** The doctor waits five seconds, and the last database may need the rest of them. */
  private static final Duration SCAN_LIMIT = Duration.ofSeconds(2);

  final Probes probes;
  private final Installation files;
  private final Connections sql;
  private final ServerProcess process;
  private final ReplicationOperations replication;
  private final LoginProbe logins;
  private final Examinations examinations;
  private final DamagedFiles damagedFiles;
  private final Caveats caveats;
  private final ArchiveCheck archiveCheck;
  private final MissingLocales missingLocales;
  private final PasswordCheck passwordCheck;
  private final DatabaseScan databaseScan;

  DiagnosticOperations(
      Installation files,
      Connections sql,
      ServerProcess process,
      ReplicationOperations replication) {
    this.files = files;
    this.sql = sql;
    this.process = process;
    this.replication = replication;
    probes =
        new Probes(
            process.postmaster(),
            process.connectionCheck(),
            sql.sessions(),
            files.data(),
            files.settings().probeDeadline());
    sql.sessions().explainTimeoutsWith(probes::loginDelay);
    logins =
        new LoginProbe(
            sql.sessions(),
            files.folder(),
            sql.sockets().socket,
            process.postmaster(),
            replication::upstream);
    examinations = new Examinations(logins);
    damagedFiles = new DamagedFiles(files.data());
    caveats = new Caveats(files.data(), files.configuration()::synchronousCommit, sql.questions());
    archiveCheck = new ArchiveCheck(sql.questions(), files.configuration()::archiveCommand);
    missingLocales = new MissingLocales(sql.sessions(), sql.questions());
    passwordCheck = new PasswordCheck(files.secrets(), sql.sessions());
    databaseScan = new DatabaseScan(sql.sessions(), SCAN_LIMIT);
  }

  @Override
  public CompletionStage<Health> probe() {
    return Calls.repeat(
        "checking PostgreSQL",
        files.settings().probeDeadline().multipliedBy(6).plusSeconds(1),
        () -> logins.refine(probes.probe()));
  }

  @Override
  public CompletionStage<Optional<Health.Faulty>> probeLogin() {
    return Calls.call("logging in", Timeouts.SHORT, logins::now);
  }

  @Override
  public Optional<Health.Faulty> loss() {
    return logins.loss();
  }

  @Override
  public Optional<Suspect.Examined> examine(Suspect suspect) {
    return examinations.resultFor(suspect);
  }

  @Override
  public CompletionStage<List<Finding>> caveats() {
    return Calls.call(
        "looking for settings under which commits may be lost",
        Timeouts.SHORT,
        () -> {
          List<Finding> all = new ArrayList<>(files.savedWal().folders().caveats());
          all.addAll(files.folder().side.kept.caveats());
          if (!process.isRunning()) {
            return all;
          }
          all.addAll(damagedFiles.recheck(sql.sessions()));
          all.addAll(caveats.now());
          all.addAll(new MainFile(files.data()).caveats());
          all.addAll(files.configuration().edits(files.data()));
          all.addAll(archiveCheck.caveats());
          all.addAll(missingLocales.caveats());
          return all;
        });
  }

  @Override
  public List<SavedWalFolder> savedWal() {
    return files.savedWal().folders().newest();
  }

  @Override
  public void onHistoryEntry(Consumer<Change> listener) {
    files.history().sendTo(listener);
  }

  @Override
  public Duration dataAge() {
    return replication.dataAge.at(System.nanoTime());
  }

  @Override
  public CompletionStage<Optional<String>> missingWal() {
    return Calls.call(
        "looking for the WAL that the next start needs",
        Timeouts.SHORT,
        () -> process.isRunning() ? RecoveryWal.missing(sql.questions()) : Optional.empty());
  }

  @Override
  public Optional<Finding> loginProblem() {
    // A standby that was started with a lower max_connections (or a related limit) than its primary
    // is expected to reject logins. LowerLimits already reports that state.
    return process.isRunning() && process.lowerLimits().finding().isEmpty()
        ? sql.sessions().loginProblem()
        : Optional.empty();
  }

  @Override
  public boolean refusesLogins() {
    return process.isRunning() && sql.sessions().refusesLogins();
  }

  @Override
  public Optional<Finding> settingsProblem() {
    String reason = files.configuration().setAside();
    return reason.isEmpty()
        ? process.postmaster().tlsReloadFailure().map(DiagnosticOperations::partialReload)
        : Optional.of(
            Finding.warning(
                ProblemCode.SETTINGS_REJECTED,
                "PostgreSQL runs with the settings of its last start, not with those in"
                    + " application.conf: "
                    + reason,
                "correct regent.postgres in application.conf, then run regent reload"));
  }

  private static Finding partialReload(String reason) {
    return Finding.warning(
        ProblemCode.SETTINGS_REJECTED,
        "PostgreSQL could not reload its TLS settings, and would not start with them: " + reason,
        "correct the file or the setting, then run regent reload");
  }

  @Override
  public List<Finding> standbyProblems() {
    return Stream.concat(
            replication.replayConflicts.finding().stream(),
            process.lowerLimits().finding().stream())
        .toList();
  }

  @Override
  public CompletionStage<List<List<String>>> ask(String query) {
    return Calls.call("running a diagnostic query", Timeouts.SHORT, () -> rows(query));
  }

  private List<List<String>> rows(String query)
      throws SQLException, IOException, InterruptedException {
    return process.isRunning() ? sql.questions().rows(query) : List.of();
  }

  @Override
  public CompletionStage<List<Finding>> passwordProblems(Optional<Upstream> primary) {
    return Calls.call(
        "comparing the passwords",
        Timeouts.SHORT,
        () -> passwordCheck.findings(this::rows, primary));
  }

  @Override
  public CompletionStage<List<Finding>> indexProblems() {
    return Calls.call(
        "checking the indexes",
        Timeouts.SHORT,
        () -> process.isRunning() ? databaseScan.findings() : List.of());
  }

  @Override
  public CompletionStage<Optional<PendingUpdate>> pendingUpdate() {
    return Calls.call(
        "reading the installed version of PostgreSQL",
        Timeouts.SHORT,
        () -> {
          List<List<String>> running = rows("show server_version");
          if (running.isEmpty()) {
            return Optional.empty();
          }
          // Both include the package's revision, which changes with a distribution's own fixes.
          String installed = ServerVersion.withBuild(files.versions().commands());
          return Optional.of(new PendingUpdate(running.getFirst().getFirst(), installed))
              .filter(update -> !update.running().equals(installed));
        });
  }

  @Override
  public List<MemberStatus.Slot> logicalSlots() {
    List<MemberStatus.Slot> slots = replication.slotStatus.slots();
    return slots.isEmpty() || process.isRunning() ? slots : List.of();
  }

  @Override
  public CompletionStage<WalUsage> walUsage() {
    return Calls.call(
        "reading the state of replication slots and archiving",
        Timeouts.SHORT,
        () -> process.isRunning() ? described(replication.walUsage.ask()) : WalUsage.NONE);
  }

  private WalUsage described(WalUsage usage) {
    Optional<WalUsage.Archive> archive = usage.archive();
    for (ServerExtension extension : files.extensions()) {
      archive = archive.map(extension::describe);
    }
    return new WalUsage(usage.slots(), archive, usage.holders(), usage.databases());
  }
}
