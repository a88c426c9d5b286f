package dev.regent.core.simulation.exhaustive;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.report.StatusBuilder;
import dev.regent.core.simulation.exhaustive.Cluster.Message;
import dev.regent.core.simulation.member.ShellClause;
import dev.regent.core.voter.SimulatedWitness.OnDisk;
import dev.regent.core.voter.StillWitness;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Models requests and answers. The local witness answers at once, and other witnesses when the
 * search selects the request.
 */
final class Messages {
  private static final long REPLY_IDS = 8;

  private final Succession play;

  Messages(Succession play) {
    this.play = play;
  }

  /** Replaces the previous request, whose messages may still be in flight. */
  void ask(int who, Effect.Ask ask) {
    play.host(who).up().question().ifPresent(old -> supersede(who, old));
    play.node(who, it -> it.question(ask));
    if (ask.to().contains(play.member(who))) {
      play.soon(() -> exchange(who, who, true));
    }
  }

  private void supersede(int who, Effect.Ask old) {
    boolean matters =
        switch (old.request()) {
          case Request.RequestVote vote -> true;
          case Request.RecordClusterState clusterState -> true;
          case Request.Resign resign -> true;
          case Request.Detach detach -> true;
          case Request.ToWitness question -> false;
          case Request.ToNode question -> false;
        };
    if (!matters || !play.allows(Fault.LATE)) {
      return;
    }
    List<Message> late = new ArrayList<>(play.world().late());
    for (MemberId to : old.to()) {
      if (play.indexOf(to) != who) {
        late.add(new Message(who, play.indexOf(to), old.request()));
      }
    }
    play.world(play.world().late(late));
  }

  /** The sender has died, but its request may still arrive. */
  void orphaned(int who) {
    play.host(who).node().flatMap(Host.Node::question).ifPresent(old -> supersede(who, old));
  }

  /** Delivers one member's current request to another. The answer returns unless it is lost. */
  void exchange(int from, int to, boolean answered) {
    if (play.host(from).node().isEmpty()) {
      return;
    }
    Optional<Effect.Ask> question = play.host(from).up().question();
    if (question.isEmpty() || !question.get().to().contains(play.member(to))) {
      return; // The member has sent a newer request.
    }
    Effect.Ask ask = question.get();
    if (ask.request() instanceof Request.Detach(Epoch epoch)) {
      play.tell(
          to, new Event.DetachRequested(play.member(from), epoch, ask.round() * REPLY_IDS + from));
      return;
    }
    Optional<Answer> answer = answer(from, to, ask.request());
    if (answered && answer.isPresent()) {
      play.soon(() -> came(from, to, ask.round(), answer.get()));
    }
  }

  /** Delivers an answer, unless its request is outdated. */
  private void came(int to, int from, long round, Answer answer) {
    boolean asked =
        play.host(to)
            .node()
            .flatMap(Host.Node::question)
            .filter(ask -> ask.round() == round)
            .isPresent();
    if (asked) {
      play.tell(to, new Event.Answered(round, play.member(from), answer));
    }
  }

  void reply(int who, Effect.Reply reply) {
    if (reply.replyId() < 0) {
      return; // The reply is for an operator.
    }
    int to = (int) (reply.replyId() % REPLY_IDS);
    if (play.isWhole(who, to)) {
      play.soon(() -> came(to, who, reply.replyId() / REPLY_IDS, reply.answer()));
    }
  }

  void arriveLate(Message envelope) {
    if (envelope.request() instanceof Request.Detach(Epoch epoch)) {
      long nobodysRound = REPLY_IDS * Integer.MAX_VALUE;
      play.tell(
          envelope.to(),
          new Event.DetachRequested(
              play.member(envelope.from()), epoch, nobodysRound + envelope.from()));
    } else {
      answer(envelope.from(), envelope.to(), envelope.request());
    }
  }

  /** The primary sends a heartbeat to itself and to another member; both must acknowledge. */
  void heartbeat(int who, int to) {
    Effect.SendHeartbeats heartbeat = play.host(who).up().heartbeat().orElseThrow();
    Request.Heartbeat request =
        new Request.Heartbeat(
            heartbeat.epoch(), heartbeat.revision(), 0, play.rules(who).lease().toNanos());
    List<MemberId> acknowledged = new ArrayList<>();
    for (int each : new int[] {who, to}) {
      Optional<Answer> answer = answer(who, each, request);
      if (answer.isPresent() && answer.get() instanceof Answer.HeartbeatAcked acked) {
        acknowledged.add(play.member(each));
        if (acked.revision() < heartbeat.revision() && each != who) {
          play.soon(who, new Event.WitnessBehind(play.member(each), acked.revision()));
        }
      } else if (answer.isPresent() && answer.get() instanceof Answer.Refused no) {
        play.soon(
            who, new Event.HeartbeatRefused(no.promise(), no.clusterState(), no.resignation()));
      }
    }
    boolean enough =
        heartbeat.voters().hasMajority(acknowledged)
            || (!acknowledged.isEmpty() && !play.keeps(ShellClause.S10_A_MAJORITY_ACKNOWLEDGES));
    if (enough) {
      long until = play.now() + play.rules(who).lease().toNanos();
      play.soon(who, new Event.LeaseExtended(heartbeat.epoch(), new Moment(until)));
    }
  }

  private Optional<Answer> answer(int from, int to, Request request) {
    MemberId sender = play.member(from);
    return switch (request) {
      case Request.Detach detach -> Optional.empty();
      case Request.BecomeCandidate(var epoch) -> {
        play.tell(to, new Event.CandidacyRequested(sender, epoch));
        yield Optional.of(new Answer.Noted());
      }
      case Request.Leave leave -> {
        play.tell(to, new Event.LeaveRequested(sender));
        yield Optional.of(new Answer.Noted());
      }
      case Request.ConfirmFromMemory asked ->
          throw new IllegalStateException("no decision's: " + asked);
      case Request.ExecuteCommand asked ->
          throw new IllegalStateException("no decision's: " + asked);
      case Request.ToSettings asked -> throw new IllegalStateException("no decision's: " + asked);
      case Request.ReportStatus asked ->
          play.host(to)
              .node()
              .map(
                  it ->
                      new Answer.StatusReported(
                          StatusBuilder.of(play.rules(to), it.state(), new Moment(play.now()))));
      case Request.ToWitness question -> vote(sender, to, question);
    };
  }

  private Optional<Answer> vote(MemberId sender, int to, Request.ToWitness request) {
    Host host = play.host(to);
    if (host.node().isEmpty()) {
      return Optional.empty();
    }
    StillWitness.Said said =
        StillWitness.ask(
            play.scenario().mutation().ballot(),
            host.record(),
            host.up().mind(),
            sender,
            request,
            play.now(),
            play.rules(to).lease().toNanos());
    if (!said.mind().equals(host.up().mind())) {
      play.node(to, it -> it.mind(said.mind()));
    }
    write(to, said.record());
    if (said.answer() instanceof Answer.HeartbeatAcked acked) {
      play.tell(
          to,
          new Event.HeartbeatHeard(sender, acked.epoch(), Duration.ofNanos(said.record().lease())));
    }
    return Optional.of(
        said.answer() instanceof Answer.Known known
            ? known.withConfigured(play.rules(to).memberList().names())
            : said.answer());
  }

  private void write(int who, OnDisk record) {
    OnDisk before = play.host(who).record();
    if (!record.equals(before)) {
      play.host(who, play.host(who).record(record));
      play.laws().recorded(who, before);
      play.tell(who, record.told());
    }
  }

  void recordDetachment(int who, Epoch epoch) {
    if (play.keeps(ShellClause.S5_DETACHED_IS_ON_DISK)) {
      write(who, StillWitness.detached(play.host(who).record(), epoch));
    }
    play.soon(who, new Event.DetachmentRecorded(epoch));
  }
}
