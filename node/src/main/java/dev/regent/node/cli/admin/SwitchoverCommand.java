package dev.regent.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import dev.regent.node.cli.command.Cancellation;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.cli.command.StartTime;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.instance.server.OpenTransactions;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.MemberRow.Fence;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Requests a switchover, waits until the new primary accepts clients, and prints the downtime. */
@Command(
    name = "switchover",
    description =
        "Promotes a standby in place of the primary, without losing a commit. The old primary "
            + "becomes its standby.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on any member.",
      "After a change of site, the command returns when the old site may be switched off.",
      "With --at, the command itself waits and then requests the switchover. If"
          + " you interrupt it before then, nothing changes.",
      "Exit status: 0 done, 1 refused or not finished in time. A refused switchover changes"
          + " nothing, unless its message says that delayed WAL was replayed."
    })
public final class SwitchoverCommand extends ResultCommand {
  /**
   * How long the request is sent again while it is rejected for a temporary reason. For example,
   * gossip needs a few seconds to find a member that has just started.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The delay before the first status request, about as long as a switchover takes. Earlier
   * requests would compete with the switchover for CPU.
   */
  private static final Duration FIRST_POLL_DELAY = Duration.ofMillis(600);

  private static final Duration MAX_ANSWER_SPREAD = Duration.ofMillis(250);
  private static final int PROMPT_STATUS_ATTEMPTS = 5;

  @Option(
      names = "--to",
      paramLabel = "NAME",
      description = "The standby to promote. Default: the one with the most WAL.")
  private @Nullable String to;

  @Option(
      names = "--site",
      paramLabel = "SITE",
      description =
          "Promote the standby in this site that has the most WAL, preferring one without a"
              + " delay. The members in that site become the voters.")
  private @Nullable String site;

  @Option(
      names = "--at",
      paramLabel = "TIME",
      description =
          "Start at this time, such as 03:00 (its next occurrence) or"
              + " 2026-12-24T03:00. The local time zone applies unless you add an offset,"
              + " as in 2026-12-24T03:00Z.")
  private @Nullable String at;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for the new primary. Default: ${DEFAULT-VALUE}")
  private int timeout = 60;

  @Option(
      names = "--wait-for-transactions",
      paramLabel = "SECONDS",
      description =
          "Wait until no transaction has been open for a second, and cancel the switchover if"
              + " that takes longer than this. By default, open transactions are rolled back.")
  private int waitSeconds;

  @Mixin private WarmUp warmUp = new WarmUp();

  /** The chosen standby, if it has to catch up before it can take over. */
  private Optional<DelayedSuccessor> delayed = Optional.empty();

  /** The primary and its epoch. */
  private record PrimaryTerm(String primary, long epoch) {}

  public SwitchoverCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    Usage.checkSeconds(spec, "--timeout", timeout);
    warmUp.check(spec);
    if (waitSeconds < 0) {
      throw usageError("--wait-for-transactions: must be 0 or more (seconds)");
    }
    if (to != null && site != null) {
      throw usageError("--to and --site are mutually exclusive");
    }
    NodeSettings settings = settingsIgnoringErrors();
    if (at != null) {
      Instant begin = Usage.time(spec, "--at", at);
      say("waiting until %s; Ctrl-C cancels it".formatted(begin));
      if (!StartTime.await(begin, Instant::now)) {
        return notDone(
            ("no switchover was started, because the clock has jumped past %s, or this machine was"
                    + " suspended. Check the clock, and run the command again")
                .formatted(begin));
      }
    }
    NodeClient node = new NodeClient(settings);
    Optional<ClusterStatus> first = node.status();
    if (first.isEmpty()) {
      return nodeDoesNotAnswer(settings);
    }
    ClusterStatus status = first.get();
    PrimaryTerm before = promotion(status);
    if (isSuccessorSilent(status)) {
      // One late answer must neither reject the command nor hide the successor's delay.
      status =
          node.await(SUCCESSOR_TIMEOUT, now -> !isSuccessorSilent(now))
              .or(node::status)
              .orElse(status);
    }
    if (site != null) {
      Site chosen = new Site(site);
      to = chosen.standby(status).orElse(null);
      if (to == null) {
        return notDone(chosen.objection(status));
      }
    }
    Optional<String> objection = avoidDamagedSuccessors(status);
    if (objection.isPresent()) {
      return notDone(objection.get());
    }
    // The request names the epoch from before this wait, so a failover meanwhile cancels it.
    warmUp.await(node, status, Optional.ofNullable(to), this::say);
    Cancellation cancellation = new Cancellation(settings);
    delayed =
        Optional.ofNullable(to)
            .flatMap(status::member)
            .filter(row -> row.replayDelayMillis().isPresent() || row.upstream().isPresent())
            .map(row -> new DelayedSuccessor(row, node));
    Outcome outcome =
        delayed.isPresent()
            ? delayed.get().request(switchover(before), this::say)
            : node.sendWithRetries(switchover(before), TIMEOUT);
    return switch (outcome) {
      case Outcome.Declined declined -> fail(declined.reason());
      case Outcome.Accepted(String sentence, var document) -> {
        say(sentence);
        if (waitSeconds > 0) {
          say("waiting up to %d s for long transactions".formatted(waitSeconds));
        }
        yield await(node, before, cancellation);
      }
    };
  }

  /**
   * Chooses a standby without damage, or returns why there is none. The primary cannot do that,
   * because such a standby streams and stays in sync as the last resort for a failover.
   */
  private Optional<String> avoidDamagedSuccessors(ClusterStatus status) {
    List<String> all = to == null ? status.inSync() : List.of(to);
    List<String> sound = all.stream().filter(it -> damage(status, it).isEmpty()).toList();
    if (sound.equals(all) || damage(status, status.recordedPrimary()).isPresent()) {
      return Optional.empty();
    }
    if (sound.isEmpty()) {
      return damage(status, all.getFirst()).map(it -> all.getFirst() + " is not ready: " + it);
    }
    to =
        sound.stream()
            .filter(it -> status.member(it).filter(MemberRow::ready).isPresent())
            .findFirst()
            .orElse(sound.getFirst());
    return Optional.empty();
  }

  private static Optional<String> damage(ClusterStatus status, String member) {
    return status.member(member).flatMap(MemberRow::damage);
  }

  private boolean isSuccessorSilent(ClusterStatus status) {
    return status.members().stream()
        .filter(row -> !row.role().equals("arbiter"))
        .anyMatch(row -> !row.reachable() && (row.member().equals(to) || row.site().equals(site)));
  }

  private int fail(String reason) throws InterruptedException {
    return notDone(reason + (delayed.isPresent() ? delayed.get().restore() : ""));
  }

  private OperatorCommand switchover(PrimaryTerm before) {
    Optional<MemberId> successor = Optional.ofNullable(to).map(name -> Usage.member(spec, name));
    Optional<Epoch> during = Optional.of(new Epoch(before.epoch()));
    return new OperatorCommand.SwitchOver(successor, during, waitSeconds);
  }

  private int await(NodeClient node, PrimaryTerm before, Cancellation cancellation)
      throws InterruptedException {
    Deadline.pause(FIRST_POLL_DELAY);
    Optional<ClusterStatus> told =
        node.await(
            Duration.ofSeconds(timeout).plusSeconds(waitSeconds),
            status -> status.servingPrimary().isPresent() && !isHandingOver(status, before));
    if (told.isEmpty()) {
      return fail(
          ("accepted, but no new primary accepts clients after %d s: run regent"
                  + " status to see why")
              .formatted(timeout));
    }
    if (promotion(told.get()).epoch() <= before.epoch()) {
      return fail(
          cancellation
              .reason()
              .orElse(
                  "the switchover was cancelled: see the log of %s for the reason"
                      .formatted(before.primary())));
    }
    int result = printResult(node, told.get(), before, cancellation);
    boolean changedSite =
        told.get().member(before.primary()).filter(told.get()::isRemote).isPresent();
    return result == ExitStatus.OK && changedSite ? awaitVoters(node) : result;
  }

  /**
   * Waits until all voters are in the new primary's site. Until then, the new primary may need
   * members of the old site for a majority, so the old site must keep running.
   */
  private int awaitVoters(NodeClient node) throws InterruptedException {
    say("waiting for the members of the new site to become the voters");
    if (node.await(Duration.ofSeconds(timeout), Site::isIndependent).isEmpty()) {
      return notDone(
          ("the old site still has voters after %d s: keep it running until regent status lists"
                  + " none of its members as a voter")
              .formatted(timeout));
    }
    say("the old site may be switched off now");
    return ExitStatus.OK;
  }

  private static boolean isHandingOver(ClusterStatus status, PrimaryTerm before) {
    return promotion(status).epoch() == before.epoch()
        && status
            .member(before.primary())
            .filter(row -> row.phaseCode() == PhaseCode.HANDING_OVER)
            .isPresent();
  }

  private int printResult(
      NodeClient node, ClusterStatus status, PrimaryTerm before, Cancellation history)
      throws InterruptedException {
    PrimaryTerm after = promotion(status);
    Optional<Long> outage =
        promptStatus(node)
            .filter(now -> promotion(now).equals(after))
            .flatMap(now -> outage(now, before.primary(), after.primary()));
    Optional<JsonNode> ended = history.entryWith(OpenTransactions.ENDED);
    long transactions =
        ended.map(it -> it.path("facts").path(OpenTransactions.ENDED).asLong()).orElse(0L);
    printJson(new Output(before.primary(), after.primary(), after.epoch(), outage, transactions));
    ended.ifPresent(it -> say(it.path("sentence").asText()));
    String blocked =
        outage
            .map(millis -> String.format(Locale.ROOT, "%.2f s", millis / 1000.0))
            .orElse("an unknown time");
    say(
        "%s is now primary (epoch %s); clients were blocked for %s"
            .formatted(after.primary(), new Epoch(after.epoch()), blocked));
    if (after.primary().equals(before.primary())) {
      return fail(
          ("no standby took over, and %s is primary again: see the members' logs for"
                  + " the reason")
              .formatted(after.primary()));
    }
    boolean asRequested = to == null || to.equals(after.primary());
    return asRequested ? ExitStatus.OK : fail("a member other than %s took over".formatted(to));
  }

  /**
   * Returns a status whose members all answered at nearly the same moment. A slow status may
   * contain answers that are seconds apart, which would falsify the outage by as much.
   */
  private static Optional<ClusterStatus> promptStatus(NodeClient node) throws InterruptedException {
    for (int attempt = 0; attempt < PROMPT_STATUS_ATTEMPTS; attempt++) {
      Deadline prompt = Deadline.after(MAX_ANSWER_SPREAD);
      Optional<ClusterStatus> status = node.status();
      if (!prompt.hasPassed()) {
        return status;
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the time from when the old primary blocked clients until the new primary admitted them.
   * Each member reports how long ago its event happened, so their clocks need not agree.
   */
  private static Optional<Long> outage(ClusterStatus status, String from, String to) {
    Optional<Fence> blocked = fence(status, from).filter(fence -> !fence.open());
    return fence(status, to)
        .filter(Fence::open)
        .flatMap(opened -> blocked.map(it -> it.movedMillisAgo() - opened.movedMillisAgo()))
        .map(millis -> Math.max(0, millis));
  }

  private static Optional<Fence> fence(ClusterStatus status, String member) {
    return status.member(member).flatMap(MemberRow::fence);
  }

  private static PrimaryTerm promotion(ClusterStatus status) {
    return new PrimaryTerm(status.recordedPrimary(), status.recordedEpoch());
  }

  /** The output of {@code --json}. */
  record Output(
      String from, String to, long epoch, Optional<Long> outageMillis, long endedTransactions) {}
}
