package dev.regent.node.network.messaging;

import dev.regent.core.decision.state.Event;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.messages.Refusal;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Suspect;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Receives requests, rejects those of unknown senders, and passes the others to the part of the
 * node that answers them.
 */
public final class RequestRouter {
  private RequestRouter() {}

  /** Passes requests to this member's witness. */
  @FunctionalInterface
  public interface ToWitness {
    /**
     * Passes on one request. Must not block.
     *
     * @param reply receives the answer, if there is one
     */
    void ask(MemberId from, Request.ToWitness request, Consumer<Answer> reply);
  }

  /**
   * The parts of the node that answer requests.
   *
   * @param witness answers heartbeats, vote requests and requests to store a cluster state
   * @param pendingReplies holds requests that the coordinator answers later
   * @param confirmFromMemory makes this standby write a marker to disk, then runs the given action.
   *     With {@code remote_write}, a reboot can lose WAL that the standby has confirmed. The marker
   *     keeps the standby from being trusted after a reboot (S4)
   * @param status reports this member's status
   * @param examination returns what this member has found in that place so far, without blocking
   * @param settings answers the requests about cluster settings, without blocking
   * @param heard is called for every accepted request, because a request proves that its sender is
   *     alive
   * @param rejected is called for every rejected request
   */
  public record Recipients(
      ToWitness witness,
      ActorRef<Event> coordinator,
      PendingReplies pendingReplies,
      Consumer<Runnable> confirmFromMemory,
      Supplier<CompletionStage<MemberStatus>> status,
      Function<Suspect, Optional<Suspect.Examined>> examination,
      BiConsumer<Request.ToSettings, Consumer<Answer>> settings,
      BiConsumer<MemberId, Request> heard,
      Runnable rejected) {}

  /** Creates a request router, whose path must be {@link Peers#REQUEST_ROUTER}. */
  public static Behavior<Envelope> create(Peers peers, Recipients recipients) {
    return Behaviors.setup(
        context -> {
          context.setLoggerName(RequestRouter.class);
          RejectedSenders refused = new RejectedSenders(peers);
          return Behaviors.receiveMessage(
              envelope -> {
                if (peers.isOurs(envelope)) {
                  recipients.heard().accept(envelope.from(), envelope.request());
                  route(envelope, peers, recipients);
                } else {
                  recipients.rejected().run();
                  refused.report(context.getLog(), envelope);
                  peers.answer(
                      envelope,
                      new Answer.Refused(
                          Epoch.NONE, Optional.empty(), Optional.empty(), Refusal.STRANGER));
                }
                return Behaviors.same();
              });
        });
  }

  private static void route(Envelope envelope, Peers peers, Recipients recipients) {
    switch (envelope.request()) {
      case Request.Detach(Epoch epoch) ->
          recipients
              .coordinator()
              .tell(
                  new Event.DetachRequested(
                      envelope.from(), epoch, recipients.pendingReplies().open(envelope)));
      case Request.BecomeCandidate(Epoch epoch) -> {
        recipients.coordinator().tell(new Event.CandidacyRequested(envelope.from(), epoch));
        peers.answer(envelope, new Answer.Noted());
      }
      case Request.Leave leave -> {
        recipients.coordinator().tell(new Event.LeaveRequested(envelope.from()));
        peers.answer(envelope, new Answer.Noted());
      }
      case Request.ConfirmFromMemory asked ->
          recipients
              .confirmFromMemory()
              .accept(() -> peers.answer(envelope, new Answer.ConfirmsFromMemory()));
      case Request.ExecuteCommand(OperatorCommand command) ->
          recipients
              .coordinator()
              .tell(new Event.CommandReceived(command, recipients.pendingReplies().open(envelope)));
      case Request.ReportStatus(Optional<Suspect> suspect) -> {
        suspect.ifPresent(
            it -> recipients.coordinator().tell(new Event.ExaminationRequested(envelope.from())));
        Optional<Suspect.Examined> examined = suspect.flatMap(recipients.examination());
        recipients
            .status()
            .get()
            .thenAccept(
                status -> peers.answer(envelope, new Answer.StatusReported(status, examined)));
      }
      case Request.ToSettings asked ->
          recipients.settings().accept(asked, reply -> peers.answer(envelope, reply));
      case Request.ToWitness question ->
          recipients
              .witness()
              .ask(envelope.from(), question, reply -> peers.answer(envelope, reply));
    }
  }
}
