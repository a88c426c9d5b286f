package dev.regent.node.http;

import dev.regent.node.network.messaging.AllMembers;
import dev.regent.node.observation.status.LastAnswers;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Sends each command of an operator to the members that can execute it. */
public record CommandDispatcher(
    AllMembers members, LastAnswers answers, Supplier<CompletionStage<MemberStatus>> own)
    implements CommandRouter {
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(1);

  /** The timeout for a reload. It is shorter than the timeout of the command line tool. */
  private static final Duration RELOAD_TIMEOUT = Duration.ofSeconds(8);

  @Override
  public CompletionStage<Answer> submit(OperatorCommand command) {
    return send(command)
        .thenApply(
            answer -> {
              if (answer instanceof Answer.Accepted) {
                answers.invalidate();
              }
              return answer;
            });
  }

  private CompletionStage<Answer> send(OperatorCommand command) {
    return switch (command) {
      case OperatorCommand.ForcePromotion it -> askNamed(it.member(), it);
      case OperatorCommand.CancelClone it -> askNamed(it.member(), it);
      case OperatorCommand.Reinitialize it -> askNamed(it.member(), it);
      case OperatorCommand.CatchUp it -> askNamed(it.member(), it);
      case OperatorCommand.CheckUpgrade it -> askNamed(it.member(), it);
      case OperatorCommand.Restart it -> askNamed(it.member(), it);
      case OperatorCommand.Reload it -> reload(it);
      case OperatorCommand.Resume it -> resume(it);
      case OperatorCommand.Failover it -> own.get().thenCompose(status -> askInSync(status, it));
      case OperatorCommand.SwitchOver it -> askPrimary(it);
      case OperatorCommand.Pause it -> askPrimary(it);
      case OperatorCommand.Add it -> askPrimary(it);
      case OperatorCommand.Remove it -> askPrimary(it);
      case OperatorCommand.Move it -> askPrimary(it);
      case OperatorCommand.Upgrade it -> askPrimary(it);
      case OperatorCommand.UndoUpgrade it -> askPrimary(it);
      case OperatorCommand.FinishUpgrade it -> askPrimary(it);
      case OperatorCommand.Restore it -> askPrimary(it);
      case OperatorCommand.UndoRestore it -> askPrimary(it);
      case OperatorCommand.FinishRestore it -> askPrimary(it);
    };
  }

  private CompletionStage<Answer> reload(OperatorCommand command) {
    Set<MemberId> all = members.current().members();
    return members
        .ask(all, new Request.ExecuteCommand(command), RELOAD_TIMEOUT)
        .thenApply(answers -> ReloadSummary.of(all, answers));
  }

  /**
   * If the primary does not accept the command, it is sent to all members. A standby can then end
   * the pause by winning an election.
   */
  private CompletionStage<Answer> resume(OperatorCommand command) {
    return askPrimary(command)
        .thenCompose(
            answer ->
                answer instanceof Answer.Accepted
                    ? CompletableFuture.completedStage(answer)
                    : askAll(members.includingSelf(), command).thenApply(all -> best(all, answer)));
  }

  private CompletionStage<Answer> askInSync(MemberStatus status, OperatorCommand command) {
    Set<MemberId> inSync =
        status.clusterState().stream()
            .flatMap(known -> known.inSync().copies().stream())
            .map(Copy::member)
            .collect(Collectors.toSet());
    if (inSync.isEmpty()) {
      return declined("no standby is in sync, so none can take over without losing commits");
    }
    Answer silence = new Answer.Declined("no in-sync standby answers", true);
    return askAll(inSync, command)
        .thenApply(all -> best(all, all.values().stream().findFirst().orElse(silence)));
  }

  private CompletionStage<Answer> askPrimary(OperatorCommand command) {
    return own.get()
        .thenCompose(
            status ->
                status
                    .clusterState()
                    .map(clusterState -> ask(clusterState.primary(), command))
                    .orElse(declined("this member does not know a primary yet")));
  }

  private CompletionStage<Answer> askNamed(MemberId member, OperatorCommand command) {
    return members.current().members().contains(member)
        ? ask(member, command)
        : CompletableFuture.completedStage(
            new Answer.Declined(
                "%s is not a member; the members are %s"
                    .formatted(member, members.current().memberList()),
                false));
  }

  private static Answer best(Map<MemberId, Answer> answers, Answer otherwise) {
    return answers.values().stream()
        .filter(Answer.Accepted.class::isInstance)
        .findFirst()
        .orElse(otherwise);
  }

  private CompletionStage<Answer> ask(MemberId member, OperatorCommand command) {
    Answer silence = new Answer.Declined("%s does not answer".formatted(member), true);
    return askAll(Set.of(member), command).thenApply(all -> all.getOrDefault(member, silence));
  }

  private CompletionStage<Map<MemberId, Answer>> askAll(
      Set<MemberId> recipients, OperatorCommand command) {
    return members.ask(recipients, new Request.ExecuteCommand(command), COMMAND_TIMEOUT);
  }

  private static CompletionStage<Answer> declined(String reason) {
    return CompletableFuture.completedStage(new Answer.Declined(reason, true));
  }
}
