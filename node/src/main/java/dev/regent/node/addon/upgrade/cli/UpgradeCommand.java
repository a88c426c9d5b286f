package dev.regent.node.addon.upgrade.cli;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.FindingText;
import dev.regent.node.cli.command.Json;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.cli.command.Terminal;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Upgrades PostgreSQL to another major version, or reports what would prevent the upgrade. */
@Command(
    name = "upgrade",
    description = {
      "Upgrades PostgreSQL to a newer major version, with seconds of downtime"
          + " and no data loss.",
      "The primary upgrades its data while a standby keeps a complete copy in"
          + " the current version. That standby takes over if the upgrade fails or"
          + " takes too long, and lets you roll back afterwards."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on any member. Run regent upgrade --to VERSION --check a"
          + " few days in advance.",
      "The check changes nothing and keeps the load off the primary: a standby"
          + " runs pg_upgrade on a copy of the system catalogs. The upgrade repeats the"
          + " check before it starts.",
      "Exit status: 0 done or the check passed, 1 failed or the check found a"
          + " problem, 2 wrong usage."
    })
public final class UpgradeCommand extends ResultCommand {
  private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(10);

  /** The action to perform. Exactly one of these options is required. */
  private static final class Action {
    @Option(
        names = "--to",
        paramLabel = "VERSION",
        description = "Upgrade to this major version, such as 19.")
    private int to;

    @Option(
        names = "--back",
        description =
            "Roll back to the previous version and to the data as it was before the upgrade.")
    private boolean back;

    @Option(
        names = "--finish",
        description =
            "Delete the data from before the upgrade. After that you can no longer roll back.")
    private boolean finish;
  }

  @ArgGroup(multiplicity = "1")
  private Action action = new Action();

  @Option(names = "--check", description = "With --to: only report what would prevent the upgrade.")
  private boolean check;

  @Option(
      names = "--within",
      paramLabel = "SECONDS",
      description =
          "With --to: the longest acceptable downtime. After that a standby takes"
              + " over with the current version. Default: ${DEFAULT-VALUE}")
  private int within = 600;

  @Option(
      names = "--ignore",
      paramLabel = "CODE",
      split = ",",
      description =
          "With --to: proceed although the check reports problems with this code, such as"
              + " UPGRADE_DISK_SPACE.")
  private List<ProblemCode> ignored = new ArrayList<>();

  @Option(
      names = "--accept-data-loss",
      description = "With --back: discard everything that clients have written since the upgrade.")
  private boolean acceptDataLoss;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for the members. Default: ${DEFAULT-VALUE}")
  private int timeout = 7200;

  private int to;
  private String shown = "";

  public UpgradeCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    Usage.checkSeconds(spec, "--timeout", timeout);
    Usage.checkSeconds(spec, "--within", within);
    to = action.to;
    if (((check || !ignored.isEmpty()) && to == 0) || (acceptDataLoss && !action.back)) {
      throw usageError("--check and --ignore require --to, and --accept-data-loss requires --back");
    }
    if (to != 0 && !KnownVersions.include(to)) {
      throw usageError(
          "--to: this version of Regent supports PostgreSQL %s".formatted(KnownVersions.RANGE));
    }
    NodeSettings settings = settingsIgnoringErrors();
    Optional<ClusterStatus> status = new NodeClient(settings).status();
    if (status.isEmpty()) {
      return notDone(
          ("the node of %s does not answer: run this command on a member whose node"
                  + " is running")
              .formatted(settings.me().name()));
    }
    return action.back
        ? rollBack(settings, status.get())
        : action.finish ? finish(settings) : upgrade(settings, status.get());
  }

  private int upgrade(NodeSettings settings, ClusterStatus status) throws InterruptedException {
    List<MemberRow> data =
        status.members().stream().filter(row -> row.postgresPort().isPresent()).toList();
    Optional<String> newer = data.stream().flatMap(row -> newer(row).stream()).findFirst();
    if (newer.isPresent()) {
      return notDone(newer.get());
    }
    UpgradeClient client = new UpgradeClient(settings, to, this::show);
    List<Finding> findings = new ArrayList<>(client.check(data, Duration.ofSeconds(timeout)));
    // The check may have taken a long time, so the status is read again.
    ClusterStatus now = statusAfterSlotCopies(settings).orElse(status);
    findings.addAll(ClusterObstacles.of(now, client.outageMillis(), Duration.ofSeconds(within)));
    CheckResult result =
        new CheckResult(
            to, FindingText.merged(findings), Set.copyOf(ignored), client.outageMillis());
    boolean possible = result.isPossible();
    endProgress();
    if (!json) {
      result.paragraphs().forEach(this::print);
    } else if (check || !possible) {
      print(Json.pretty(result.json()));
    }
    if (check || !possible) {
      return possible ? ExitStatus.OK : ExitStatus.FINDINGS;
    }
    return run(new UpgradeRun(settings, this::show));
  }

  /**
   * Returns the current status. The upgrade waits up to {@code timing.handover} for the standby's
   * copies of the failover slots, so the check waits as long before it reports a missing copy.
   */
  private Optional<ClusterStatus> statusAfterSlotCopies(NodeSettings settings)
      throws InterruptedException {
    NodeClient node = new NodeClient(settings);
    Optional<ClusterStatus> status = node.status();
    if (status.map(ClusterObstacles::uncopiedSlots).orElse(List.of()).isEmpty()) {
      return status;
    }
    show("waiting for a standby to copy the failover slots");
    return node.await(
            settings.timing().handover(), it -> ClusterObstacles.uncopiedSlots(it).isEmpty())
        .or(node::status);
  }

  private int run(UpgradeRun run) throws InterruptedException {
    Duration limit = Duration.ofSeconds(timeout);
    UpgradeRun.Outcome outcome = run.to(to, Duration.ofSeconds(within), limit);
    endProgress();
    return switch (outcome) {
      case UpgradeRun.Outcome.NotUpgraded(String reason) -> notDone(reason);
      case UpgradeRun.Outcome.Upgraded(MemberRow primary, long blockedMillis) -> {
        say(
            ("%s serves clients with PostgreSQL %s; they were blocked for about %d s."
                    + " Until a standby is in sync, commits exist only on the primary")
                .formatted(
                    primary.member(),
                    primary.postgres().orElse(""),
                    Math.ceilDiv(blockedMillis, 1000L)));
        boolean safe = run.awaitStandby(limit);
        endProgress();
        printJson(
            new Upgraded(to, primary.member(), primary.postgres().orElse(""), blockedMillis, safe));
        say("regent status lists any remaining work, such as a new backup");
        say(
            "run regent upgrade --back to roll back, or regent upgrade --finish to"
                + " delete the old data");
        yield safe
            ? ExitStatus.OK
            : notDone("upgraded, but no standby is in sync yet: run regent status to see why");
      }
    };
  }

  private int rollBack(NodeSettings settings, ClusterStatus before) throws InterruptedException {
    // The node repeats this check. The command runs it too, to name the consequences beforehand.
    RollbackCheck rollback = RollbackCheck.run(settings, before);
    Optional<String> objection = rollback.objection(acceptDataLoss);
    if (objection.isPresent()) {
      return notDone(objection.get());
    }
    rollback.consequences().ifPresent(this::say);
    Outcome outcome =
        new NodeClient(settings)
            .sendWithRetries(new OperatorCommand.UndoUpgrade(acceptDataLoss), ORDER_TIMEOUT);
    if (outcome instanceof Outcome.Declined(String reason, var kind, var shortfall)) {
      return notDone(
          reason
              + (acceptDataLoss || formerData(before).isEmpty()
                  ? ""
                  : ". To roll back anyway, add --accept-data-loss"));
    }
    Optional<ClusterStatus> after =
        new NodeClient(settings)
            .await(
                Duration.ofSeconds(timeout),
                told ->
                    told.servingPrimary().isPresent()
                        && told.recordedEpoch() > before.recordedEpoch());
    if (after.filter(told -> !formerData(told).isEmpty()).isPresent()) {
      return notDone(
          acceptDataLoss
              ? "the rollback was interrupted, and the new version is still running: run"
                  + " this command again"
              : "a client wrote at the last moment, so the rollback was cancelled and"
                  + " nothing is lost. To discard those writes, add --accept-data-loss");
    }
    MemberRow primary = after.flatMap(ClusterStatus::servingPrimary).orElse(null);
    if (primary == null) {
      return notDone(
          "the command was accepted, but no primary serves clients: run regent status to see why");
    }
    String version = primary.postgres().orElse("");
    printJson(new RolledBack(primary.member(), version));
    say(
        "%s serves clients with PostgreSQL %s and the data from before the upgrade"
            .formatted(primary.member(), version));
    return ExitStatus.OK;
  }

  /** Returns the members that keep the data from before the upgrade. */
  private static List<String> formerData(ClusterStatus status) {
    return status.clusterState().map(ClusterStatus.RecordedState::formerData).orElse(List.of());
  }

  private int finish(NodeSettings settings) throws InterruptedException {
    Optional<String> failure =
        new NodeClient(settings)
            .sendUntilRecorded(
                new OperatorCommand.FinishUpgrade(),
                told -> told.clusterState().isPresent() && formerData(told).isEmpty(),
                ORDER_TIMEOUT);
    if (failure.isPresent()) {
      return notDone(failure.get());
    }
    printJson(new Finished(true));
    say("the members are now deleting the data from before the upgrade");
    return ExitStatus.OK;
  }

  /** Clears the progress line, so that the next output starts on an empty line. */
  private void endProgress() {
    if (!json && Terminal.isAttached()) {
      CommandOutput.again(spec, "");
    }
  }

  /** Returns an error message if the member already runs the target version or a newer one. */
  private Optional<String> newer(MemberRow row) {
    return row.postgres()
        .filter(version -> row.majorVersion() >= to)
        .map(version -> "%s already runs PostgreSQL %s".formatted(row.member(), version));
  }

  /**
   * Shows progress. A terminal gets one line that is updated, and a file or pipe gets one line per
   * step.
   */
  private void show(String step) {
    if (json || step.isEmpty() || step.equals(shown)) {
      return;
    }
    shown = step;
    if (Terminal.isAttached()) {
      CommandOutput.again(spec, step);
    } else {
      print(step);
    }
  }

  /** The output of {@code --json}. */
  record Upgraded(int to, String primary, String postgres, long blockedMillis, boolean inSync) {}

  /** The output of {@code --json}. */
  record RolledBack(String primary, String postgres) {}

  /** The output of {@code --json}. */
  record Finished(boolean finished) {}
}
