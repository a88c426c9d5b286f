package dev.regent.node.observation.status;

import dev.regent.core.report.StatusBuilder;
import dev.regent.node.fencing.Fence;
import dev.regent.node.instance.api.Postgres;
import dev.regent.node.instance.api.Running;
import dev.regent.node.observation.doctor.check.Archiving;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Describes a data member's PostgreSQL and fence for its status. Never blocks. */
public final class DatabaseStatus {
  private final NodeSettings settings;
  private final Postgres postgres;
  private final Fence fence;
  private final String version;
  private final SlotLimit slots = new SlotLimit();
  private volatile List<Finding> caveats = List.of();
  private volatile List<Finding> archiving = List.of();
  private volatile List<Finding> pendingRestart = List.of();
  private volatile WalUsage wal = WalUsage.NONE;

  /** Creates the description. The version is that of the binaries when the node started. */
  public DatabaseStatus(NodeSettings settings, Postgres postgres, Fence fence, String version) {
    this.settings = settings;
    this.postgres = postgres;
    this.fence = fence;
    this.version = version;
  }

  /** Sets the finding about parameters that wait for a restart; empty if there are none. */
  public void setPendingRestart(List<Finding> next) {
    pendingRestart = next;
  }

  /** Adds the state of the fence and of PostgreSQL to the status. */
  public MemberStatus describe(MemberStatus decided) {
    MemberStatus status =
        postgres.diagnostics().refusesLogins() ? StatusBuilder.withoutLogins(decided) : decided;
    Fence.Description kind = fence.describe();
    Running running = postgres.server().running();
    String progress = postgres.directory().progress();
    String phase = progress.isEmpty() ? status.phase() : status.phase() + ": " + progress;
    String work = status.ready() ? postgres.server().backgroundWork() : "";
    return MemberStatusBuilder.from(status)
        .phase(work.isEmpty() ? phase : phase + "; " + work)
        .fence(
            new MemberStatus.Fence(
                kind.kind(),
                status.fence().open(),
                status.fence().movedMillisAgo(),
                kind.note(),
                status.fence().holdsSessions()))
        .standbys(timed(status.standbys()))
        .postgres(runningVersion())
        .starts(running.starts())
        .synchronousCommit(postgres.replication().synchronousCommit())
        .lastBackup(lastBackup().map(Instant::toString).orElse(""))
        .slots(slots.first(postgres.diagnostics().logicalSlots()))
        .savedWal(postgres.diagnostics().savedWal())
        .build()
        .withFindings(loginProblem(status).stream().toList())
        .withFindings(postgres.diagnostics().settingsProblem().stream().toList())
        .withFindings(postgres.diagnostics().standbyProblems())
        .withFindings(postgres.directory().cloneProblem().stream().toList())
        .withFindings(pendingRestart)
        .withFindings(caveats)
        .withFindings(archiving);
  }

  /**
   * Returns the reason why Regent cannot log in to PostgreSQL. Returns empty while PostgreSQL is
   * starting, because the status already reports the startup as the member's phase.
   */
  private Optional<Finding> loginProblem(MemberStatus status) {
    return postgres.diagnostics().loginProblem().filter(trouble -> !status.role().equals("none"));
  }

  private Optional<Instant> lastBackup() {
    return wal.archive().flatMap(WalUsage.Archive::backup);
  }

  /** Updates the problems that weaken Regent's guarantees or would make a restore incomplete. */
  public CompletionStage<List<Finding>> refresh() {
    return refreshCaveats()
        .thenCombine(
            refreshWalUsage(),
            (found, usage) -> Stream.concat(caveats.stream(), archiving.stream()).toList());
  }

  /** Returns the current caveats, including the hints, which only the doctor shows. */
  public CompletionStage<List<Finding>> refreshCaveats() {
    return postgres
        .diagnostics()
        .caveats()
        .thenApply(
            found -> {
              caveats = found.stream().filter(it -> it.tone() != Tone.GOOD).toList();
              return found;
            });
  }

  /** Returns the current WAL usage, and updates the archiving problems and the last backup. */
  public CompletionStage<WalUsage> refreshWalUsage() {
    return postgres
        .diagnostics()
        .walUsage()
        .thenApply(
            usage -> {
              wal = usage;
              archiving = Archiving.of(usage, settings.postgres().backupOverdue());
              return usage;
            });
  }

  private List<MemberStatus.Standby> timed(List<MemberStatus.Standby> standbys) {
    Map<String, Duration> delays = postgres.replication().confirmationDelays();
    return standbys.stream()
        .map(it -> it.delayed(delays.getOrDefault(it.applicationName(), Duration.ZERO)))
        .toList();
  }

  /**
   * Returns the version with which PostgreSQL was last started. An upgrade changes that version
   * while the node runs.
   */
  private String runningVersion() {
    String running = postgres.server().running().version();
    return running.isEmpty() ? version : running;
  }
}
