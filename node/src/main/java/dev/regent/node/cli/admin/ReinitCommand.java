package dev.regent.node.cli.admin;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.Confirmation;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Outcome;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.cli.command.Terminal;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Rebuilds a standby from a new clone and reports the progress. */
@Command(
    name = "reinit",
    description = {
      "Rebuilds a standby by replacing its data directory with a new clone.",
      "The standby is first removed from synchronous replication. Its old data"
          + " is kept until the new clone is complete."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on any member.",
      "Exit status: 0 done, 1 refused (nothing was changed) or not finished in time, 2 wrong "
          + "usage, or not confirmed."
    })
public final class ReinitCommand extends ResultCommand {
  private static final Duration ORDER_TIMEOUT = Duration.ofSeconds(10);

  @Parameters(paramLabel = "NAME", description = "The standby to rebuild.")
  private String name = "";

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--force",
      description =
          "Rebuild even the only promotable standby. No failover is possible until"
              + " it has finished.")
  private boolean force;

  @Option(
      names = "--cancel",
      description = "Cancel the member's running clone or rewind. A later clone can continue it.")
  private boolean cancel;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for the rebuild. Default: ${DEFAULT-VALUE}")
  private int timeout = 43200;

  private String shown = "";

  /** Whether the last output was a progress line without a newline. */
  private boolean open;

  public ReinitCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    Usage.checkSeconds(spec, "--timeout", timeout);
    MemberId member = Usage.member(spec, name);
    OperatorCommand command =
        cancel
            ? new OperatorCommand.CancelClone(member)
            : new OperatorCommand.Reinitialize(member, force);
    NodeSettings settings = settingsIgnoringErrors();
    NodeClient node = new NodeClient(settings);
    Optional<ClusterStatus> status = node.status();
    if (status.isEmpty()) {
      return nodeDoesNotAnswer(settings);
    }
    Optional<String> before = status.get().member(name).map(row -> row.copy().orElse(""));
    if (before.isEmpty()) {
      return notDone("%s is not a member: regent status lists the members".formatted(name));
    }
    if (!cancel && !yes && !isConfirmed()) {
      return ExitStatus.USAGE;
    }
    return switch (node.sendWithRetries(command, ORDER_TIMEOUT)) {
      case Outcome.Declined declined ->
          notDone(cancel ? explainCancel(node, declined.reason()) : declined.reason());
      case Outcome.Accepted(String sentence, var document) -> {
        say(sentence);
        if (cancel) {
          printJson(new Output(name, before.get()));
        }
        yield cancel ? ExitStatus.OK : await(node, before.get());
      }
    };
  }

  /** An older node rejects the command over HTTP, and ignores it if another member forwards it. */
  private String explainCancel(NodeClient node, String reason) {
    String advice = "update it to Regent 0.7.0 or later, or stop the node of %s".formatted(name);
    if (reason.startsWith("unknown order")) {
      return "this member's node is too old to cancel a clone: " + advice;
    }
    boolean isIgnored =
        reason.equals(name + " does not answer")
            && node.status()
                .flatMap(it -> it.member(name))
                .filter(MemberRow::reachable)
                .isPresent();
    return isIgnored
        ? "%s is running but ignores the command, so it is probably too old to cancel a clone: %s"
            .formatted(name, advice)
        : reason;
  }

  private boolean isConfirmed() {
    String typed =
        Confirmation.ask(
            spec,
            ("%s will be cloned again, and cannot take over until that has finished."
                    + " Type its name to confirm:")
                .formatted(name));
    if (!typed.equals(name)) {
      notDone("not confirmed, nothing was changed");
    }
    return typed.equals(name);
  }

  private int await(NodeClient node, String before) throws InterruptedException {
    Optional<MemberRow> done =
        node.await(Duration.ofSeconds(timeout), this::printAndCheckEnd)
            .flatMap(told -> told.member(name));
    if (done.isEmpty()) {
      return notDone(
          ("accepted, but %s is not rebuilt after %d s. The rebuild continues in the"
                  + " background: follow it with regent status")
              .formatted(name, timeout));
    }
    if (done.get().copy().orElse("").equals(before)) {
      return notDone(
          "%s has kept its old copy: see the log of its node for the reason".formatted(name));
    }
    say(
        "%s has a new copy, and %s the primary"
            .formatted(name, done.get().isPrimary() ? "is" : "follows"));
    printJson(new Output(name, done.get().copy().orElse("")));
    return ExitStatus.OK;
  }

  /**
   * Whether the standby is streaming again, or has taken over. Until then, this also prints each
   * new phase.
   */
  private boolean printAndCheckEnd(ClusterStatus told) {
    Optional<MemberRow> row = told.member(name);
    boolean over =
        row.filter(
                it -> it.isPrimary() || (it.isStandby() && it.phaseCode() == PhaseCode.FOLLOWING))
            .isPresent();
    String phase = row.map(MemberRow::phase).orElse("");
    if (!over && !phase.isEmpty() && !phase.equals(shown)) {
      show(phase);
      shown = phase;
    }
    return over;
  }

  /**
   * Shows progress. A terminal gets one line that is updated, and a file or pipe gets one line per
   * step.
   */
  private void show(String phase) {
    String line = "%s: %s".formatted(name, phase);
    if (Terminal.isAttached() && !json) {
      CommandOutput.again(spec, line);
      open = true;
    } else if (!step(phase).equals(step(shown))) {
      say(line);
    }
  }

  /** Removes the progress figures from a phase. */
  private static String step(String phase) {
    return phase.replaceFirst(": \\d.*", "");
  }

  @Override
  protected void say(String sentence) {
    if (!json) {
      print(open ? "\n" + sentence : sentence);
      open = false;
    }
  }

  /** The output of {@code --json}. */
  record Output(String member, String copy) {}
}
