package dev.regent.node.http;

import dev.regent.core.report.Change;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Writes each command to the history before it runs, with the sender's address and the kind of
 * credentials used. A command that repeats the previous one within ten seconds gets no entry of its
 * own, because the CLI retries a command until it is accepted.
 */
public final class CommandAudit {
  private final Consumer<Change> history;
  private final Deadline repeatWindow = Deadline.expired(Duration.ofSeconds(10));
  private String last = "";

  public CommandAudit(Consumer<Change> history) {
    this.history = history;
  }

  void add(OperatorCommand command, Operator operator) {
    add(describe(command), operator);
  }

  void add(String command, Operator operator) {
    String sentence = "command: %s (%s)".formatted(command, operator);
    if (!recordAndCheckRepeat(sentence)) {
      history.accept(
          new Change(
              Change.Kind.ORDER,
              sentence,
              Map.of(
                  "order", command,
                  "by", operator.proof(),
                  "from", operator.from().getHostAddress())));
    }
  }

  private synchronized boolean recordAndCheckRepeat(String sentence) {
    boolean repeated = sentence.equals(last) && !repeatWindow.hasPassed();
    last = sentence;
    repeatWindow.renew();
    return repeated;
  }

  private static String describe(OperatorCommand command) {
    return switch (command) {
      case OperatorCommand.SwitchOver(var to, var during, var waitSeconds) ->
          "switch over" + to.map(member -> " to " + member.name()).orElse("");
      case OperatorCommand.Failover failover -> "fail over";
      case OperatorCommand.Pause pause -> "pause";
      case OperatorCommand.Resume resume -> "resume";
      case OperatorCommand.Reload reload -> "reload";
      case OperatorCommand.Restart(MemberId member, boolean lowerLimits) ->
          "restart PostgreSQL of " + member.name();
      case OperatorCommand.Add(var member) ->
          "add %s at %s:%d".formatted(member.name().name(), member.hostInAddress(), member.port());
      case OperatorCommand.Remove(MemberId member) -> "remove " + member.name();
      case OperatorCommand.Move(MemberId member, String host) ->
          "move %s to %s".formatted(member.name(), host);
      case OperatorCommand.Reinitialize(MemberId member, boolean force) ->
          "clone %s anew%s".formatted(member.name(), force ? ", by force" : "");
      case OperatorCommand.CancelClone(MemberId member) -> "cancel the clone of " + member.name();
      case OperatorCommand.CatchUp(MemberId member, boolean cancel) ->
          (cancel ? "restore the delay of %s" : "have %s replay at once").formatted(member.name());
      case OperatorCommand.CheckUpgrade(MemberId member, int version, boolean rehearse) ->
          "check an upgrade to PostgreSQL %d on %s".formatted(version, member.name());
      case OperatorCommand.Upgrade(int version, long limitMillis) ->
          "upgrade to PostgreSQL %d".formatted(version);
      case OperatorCommand.UndoUpgrade(boolean force) ->
          "go back to the version before the upgrade" + (force ? ", by force" : "");
      case OperatorCommand.FinishUpgrade finish -> "delete the data from before the upgrade";
      case OperatorCommand.Restore(String systemId) ->
          "switch to the restored database " + systemId;
      case OperatorCommand.UndoRestore undo -> "return to the data from before the restore";
      case OperatorCommand.FinishRestore finish -> "delete the data from before the restore";
      case OperatorCommand.ForcePromotion(MemberId member, var off, long generation) ->
          "promote %s by force; said to be off: %s"
              .formatted(
                  member.name(),
                  off.stream().sorted().map(MemberId::name).collect(Collectors.joining(", ")));
    };
  }
}
