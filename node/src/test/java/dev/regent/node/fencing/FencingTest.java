package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.values.Marking;
import dev.regent.node.network.messaging.MessagingFixture;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests the actor that operates the fence, with a fake fence. */
class FencingTest {
  private static final Duration AGAIN = Duration.ofSeconds(5);
  private static final Duration LEASE = Duration.ofMinutes(10);
  private static final Duration NOTICE = Duration.ofMinutes(4);
  private static final Duration HOLD = Duration.ofMinutes(30);
  private static final Duration SILENCE = Duration.ofMillis(50);

  private final MessagingFixture stage = new MessagingFixture();
  private final TestProbe<Call> calls = stage.probe(Call.class);
  private final TestProbe<Event> events = stage.probe(Event.class);
  private final TestProbe<Long> holds = stage.probe(Long.class);
  private final AtomicInteger suspensions = new AtomicInteger();
  private final AtomicInteger discards = new AtomicInteger();
  private final ActorRef<Fencing.Command> fencing =
      stage.spawn(
          Fencing.create(
              new FakeFence(),
              member -> List.of(),
              open -> {},
              suspensions::incrementAndGet,
              discards::incrementAndGet,
              events.getRef()));

  private volatile CompletionStage<Boolean> verified = CompletableFuture.completedStage(true);

  private int syncs;

  private record Call(List<Fence.Peer> others, CompletableFuture<Void> end) {}

  @AfterEach
  void close() {
    stage.close();
  }

  private Call let(String... addresses) {
    fencing.tell(new Fencing.AdmitPeers(peers(addresses)));
    Call call = calls.receiveMessage();
    assertThat(call.others()).isEqualTo(peers(addresses));
    return call;
  }

  private static List<Fence.Peer> peers(String... addresses) {
    return Stream.of(addresses)
        .map(address -> new Fence.Peer(List.of(address), Marking.USUAL))
        .toList();
  }

  @Test
  void clientAccessDoesNotWaitForAChangeOfPeers() {
    let("a");
    fencing.tell(new Fencing.Execute(new Effect.BlockClientAccess()));
    assertThat(events.receiveMessage()).isEqualTo(new Event.ClientAccessChanged(false));
  }

  @Test
  void s10OverdueRenewalLeadsToAHoldOfLimitedLength() {
    long end = renew(LEASE);
    stage.passes(LEASE.minus(NOTICE));
    assertThat(events.receiveMessage()).isEqualTo(new Event.RenewalOverdue());

    assertThat(arm()).isEqualTo(end + HOLD.toNanos());
    assertThat(suspensions).hasValue(0);

    stage.passes(LEASE.plus(HOLD));
    assertThat(events.receiveSeveralMessages(2))
        .containsExactlyInAnyOrder(
            new Event.ClientAccessChanged(false), new Event.HoldChanged(false));
    sync();
    assertThat(suspensions).hasValue(1);
    assertThat(discards).hasValue(1);
  }

  @Test
  void holdIsDisarmedOnlyByALeaseThatIsNotAboutToExpire() {
    renew(LEASE);
    arm();

    renew(NOTICE.dividedBy(2));
    holds.expectNoMessage(SILENCE);

    renew(LEASE);
    assertThat(events.receiveMessage()).isEqualTo(new Event.HoldChanged(false));
    assertThat(holds.receiveMessage() - System.nanoTime()).isNotPositive();
    assertThat(discards).hasValue(0);
  }

  @Test
  void s10BlockingEndsTheHoldAndALateCommandDoesNotArmItAgain() {
    renew(LEASE);
    arm();

    fencing.tell(new Fencing.Execute(new Effect.BlockClientAccess()));
    fencing.tell(new Fencing.Execute(new Effect.HoldSessions(true)));

    assertThat(events.receiveSeveralMessages(2))
        .containsExactly(new Event.HoldChanged(false), new Event.ClientAccessChanged(false));
    holds.expectNoMessage(SILENCE);
    assertThat(discards).hasValue(1);
  }

  @Test
  void nodeThatWasPausedBeyondItsLeaseStillArmsTheHold() {
    long end = renew(Duration.ZERO);

    assertThat(arm()).isEqualTo(end + HOLD.toNanos());
  }

  @Test
  void holdIsNotArmedAfterItsTimeHasPassed() {
    renew(HOLD.negated());

    fencing.tell(new Fencing.Execute(new Effect.HoldSessions(true)));

    holds.expectNoMessage(SILENCE);
  }

  /** Returns the end of the new lease, after the actor has started its timers. */
  private long renew(Duration lease) {
    long end = System.nanoTime() + lease.toNanos();
    fencing.tell(new Fencing.Execute(new Effect.OpenClientAccess(new Moment(end))));
    assertThat(events.receiveMessage())
        .as("an expired lease is not reported as open")
        .isEqualTo(new Event.ClientAccessChanged(lease.isPositive()));
    sync();
    return end;
  }

  /** Waits until the actor has handled all earlier messages. */
  private void sync() {
    let("member-" + ++syncs).end().complete(null);
  }

  /** Returns the end of the hold. */
  private long arm() {
    fencing.tell(new Fencing.Execute(new Effect.HoldSessions(true)));
    assertThat(events.receiveMessage()).isEqualTo(new Event.HoldChanged(true));
    return holds.receiveMessage();
  }

  @Test
  void failedChangeOfPeersIsRetried() {
    let("a", "b").end().completeExceptionally(new FenceException("nft has exited"));
    calls.expectNoMessage(SILENCE);
    stage.passes(AGAIN);
    calls.receiveMessage().end().complete(null);
    stage.passes(AGAIN);
    calls.expectNoMessage(SILENCE);
  }

  @Test
  void peerChangesRunOneAtATimeAndOnlyTheNewestIsApplied() {
    Call first = let("a");
    fencing.tell(new Fencing.AdmitPeers(peers("a", "b")));
    fencing.tell(new Fencing.AdmitPeers(peers("a", "c")));
    calls.expectNoMessage(SILENCE);
    first.end().complete(null);
    assertThat(calls.receiveMessage().others()).isEqualTo(peers("a", "c"));
  }

  @Test
  void failedCheckIsNotReportedAsARepair() {
    Logger logger = (Logger) LoggerFactory.getLogger(Fencing.class);
    List<String> lines = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
          }
        };
    appender.start();
    logger.addAppender(appender);
    try {
      let("a"); // The actor has started its timer when it answers.
      verified = CompletableFuture.failedStage(new FenceException("nft is gone"));
      stage.passes(Duration.ofSeconds(1));
      calls.awaitAssert(
          () ->
              assertThat(lines)
                  .contains("cannot check or restore the fence, trying again: nft is gone"));
    } finally {
      logger.detachAppender(appender);
    }
  }

  /** A fence that completes every call at once, except changes of peers. */
  private final class FakeFence implements Fence {
    @Override
    public CompletionStage<Void> peers(List<Fence.Peer> others) {
      CompletableFuture<Void> end = new CompletableFuture<>();
      calls.ref().tell(new Call(others, end));
      return end;
    }

    @Override
    public CompletionStage<Void> install() {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Boolean> open(long untilNanos) {
      return CompletableFuture.completedStage(true);
    }

    @Override
    public Optional<HoldTimes> holdTimes() {
      return Optional.of(new HoldTimes(NOTICE, HOLD));
    }

    @Override
    public CompletionStage<Void> hold(long untilNanos) {
      holds.ref().tell(untilNanos);
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> close() {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> readers(boolean admitted) {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Void> block(List<String> oldPrimary) {
      return CompletableFuture.completedStage(null);
    }

    @Override
    public CompletionStage<Boolean> verify() {
      return verified;
    }

    @Override
    public Description describe() {
      return new Description("played", "");
    }
  }
}
