package dev.regent.node.cli.admin;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.values.Epoch;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Allows the election that replaces a failed primary, and waits for the new primary. */
@Command(
    name = "failover",
    description =
        "Replaces a failed primary with an in-sync standby, if failover is set to manual.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "The election is that of an automatic failover: it needs a majority of the voters, and"
          + " promotes only a standby that has every acknowledged commit.",
      "To replace a working primary, run regent switchover. Run this command on any member.",
      "Exit status: 0 there is a primary again, 1 refused or not done in time."
    })
public final class FailoverCommand extends ResultCommand {
  private static final Duration RESEND_INTERVAL = Duration.ofMillis(250);

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for the new primary. Default: ${DEFAULT-VALUE}")
  private int timeout = 30;

  /** Why the last request was rejected; empty if it was accepted. */
  private Optional<String> rejection = Optional.empty();

  public FailoverCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    Usage.checkSeconds(spec, "--timeout", timeout);
    NodeSettings settings = settingsIgnoringErrors();
    NodeClient node = new NodeClient(settings);
    Optional<ClusterStatus> status = node.status();
    if (status.isEmpty()) {
      return nodeDoesNotAnswer(settings);
    }
    ClusterStatus before = status.get();
    if (before.servingPrimary().isPresent()) {
      return notDone(
          "%s accepts clients, so nothing was changed: to replace it, run regent switchover"
              .formatted(before.recordedPrimary()));
    }
    boolean strict = settings.replication().strict();
    Optional<Integer> result =
        node.<Integer, RuntimeException>follow(
            Deadline.after(Duration.ofSeconds(timeout)),
            RESEND_INTERVAL,
            answer -> advance(node, before, answer.ifReceived().orElse(before), strict));
    return result.orElseGet(this::timedOut);
  }

  /** Repeats the request until its epoch has ended, because a standby that restarts forgets it. */
  private Optional<Integer> advance(
      NodeClient node, ClusterStatus before, ClusterStatus now, boolean strict)
      throws InterruptedException {
    boolean elected = now.recordedEpoch() > before.recordedEpoch();
    boolean awaitsStandby =
        now.member(now.recordedPrimary())
            .map(MemberRow::phaseCode)
            .equals(Optional.of(PhaseCode.BLOCKING_CLIENTS));
    if (now.servingPrimary().isPresent() || (elected && strict && awaitsStandby)) {
      return Optional.of(printResult(before.recordedPrimary(), now));
    }
    rejection = Optional.empty();
    OperatorCommand request =
        new OperatorCommand.Failover(Optional.of(new Epoch(before.recordedEpoch())));
    if (!elected && node.sendWithRetries(request, Duration.ZERO) instanceof Outcome.Declined no) {
      if (no.kind() == Outcome.Declined.Kind.FINAL) {
        return Optional.of(notDone(no.reason()));
      }
      rejection = Optional.of(no.reason());
    }
    return Optional.empty();
  }

  private int timedOut() {
    return notDone(
        rejection.orElse(
            ("accepted, but no primary accepts clients after %d s: run regent status to see why."
                    + " The request stays valid for 30 s")
                .formatted(timeout)));
  }

  private int printResult(String from, ClusterStatus now) {
    String to = now.recordedPrimary();
    boolean serves = now.servingPrimary().isPresent();
    printJson(new Output(from, to, now.recordedEpoch(), serves));
    say(
        "%s is %s (epoch %s) and %s"
            .formatted(
                to,
                to.equals(from) ? "primary again" : "now primary",
                new Epoch(now.recordedEpoch()),
                serves
                    ? "accepts clients"
                    : "blocks clients until a standby is in sync (replication.strict)"));
    return ExitStatus.OK;
  }

  /** The output of {@code --json}. */
  record Output(String from, String to, long epoch, boolean acceptsClients) {}
}
