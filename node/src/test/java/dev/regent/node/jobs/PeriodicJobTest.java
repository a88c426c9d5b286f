package dev.regent.node.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedTransferQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TransferQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeriodicJobTest {
  private final ActorTestKit kit = ActorTestKit.create();
  private final AtomicLong now = new AtomicLong();
  private final JobHealth health = new JobHealth(now::get);
  private final Semaphore begun = new Semaphore(0);

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  private ActorRef<PeriodicJob.Command> spawn(Duration deadline, Job.Action action) {
    Job job =
        new Job(
            "testing",
            () -> {
              begun.release();
              action.run();
            });
    return kit.spawn(
        PeriodicJob.create(
            new PeriodicJob.Plan("test", job, Duration.ofMillis(1), deadline), health));
  }

  /** When a run begins, the actor has recorded the result of the previous one. */
  private void awaitNextRun() throws InterruptedException {
    assertThat(begun.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
  }

  private void finishRun(TransferQueue<Job.Action> runs, Job.Action how) throws Exception {
    runs.put(how);
    awaitNextRun();
  }

  @Test
  void aJobThatKeepsFailingIsRetriedAndReportedUntilItSucceeds() throws Exception {
    TransferQueue<Job.Action> runs = new LinkedTransferQueue<>();
    spawn(Duration.ofHours(1), () -> runs.take().run());
    awaitNextRun();

    finishRun(
        runs,
        () -> {
          throw new NoClassDefFoundError("Missing");
        });
    assertThat(health.findings()).isEmpty();

    now.set(Duration.ofMinutes(5).toNanos());
    finishRun(
        runs,
        () -> {
          throw new IOException("the disk is gone");
        });
    assertThat(health.findings())
        .extracting(Finding::problem)
        .containsExactly("a background job keeps failing: testing: the disk is gone");

    finishRun(runs, () -> {});
    assertThat(health.findings()).isEmpty();
  }

  @Test
  void aJobThatIgnoresItsDeadlineIsReportedAndRunsAgainOnlyAfterItReturns() throws Exception {
    CountDownLatch interrupted = new CountDownLatch(1);
    Semaphore mount = new Semaphore(0);
    AtomicInteger runs = new AtomicInteger();
    spawn(
        Duration.ofMillis(20),
        () -> {
          runs.incrementAndGet();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.countDown();
            mount.acquireUninterruptibly();
          }
        });
    awaitNextRun();

    assertThat(interrupted.await(1, TimeUnit.MINUTES)).isTrue();
    assertThat(health.findings())
        .extracting(Finding::code)
        .containsExactly(ProblemCode.BACKGROUND_JOB_FAILED);
    assertThat(begun.tryAcquire(200, TimeUnit.MILLISECONDS)).isFalse();
    assertThat(runs).hasValue(1);

    mount.release(Integer.MAX_VALUE);
    awaitNextRun();
  }

  @Test
  void aJobThatIsNotNeededIsCheckedOnlyOnceASecondUntilItRunsAgain() throws Exception {
    AtomicBoolean isNeeded = new AtomicBoolean();
    Duration pause = Duration.ofMillis(200);
    Job job = new Job("testing", () -> {});
    var plan = new PeriodicJob.Plan("test", job, pause, Duration.ofHours(1), isNeeded::get);
    var actor = BehaviorTestKit.create(PeriodicJob.create(plan, health));
    assertThat(fireTimer(actor)).isEqualTo(pause);

    isNeeded.set(true);
    assertThat(fireTimer(actor)).isEqualTo(Duration.ofSeconds(1));

    Deadline ended = Deadline.after(Duration.ofMinutes(1));
    assertThat(ended.await(Duration.ofMillis(1), actor.selfInbox()::hasMessages)).isTrue();
    actor.runOne();
    assertThat(fireTimer(actor)).isEqualTo(pause);
  }

  /** Fires the timer that the actor has started last, and returns its delay. */
  private static Duration fireTimer(BehaviorTestKit<PeriodicJob.Command> actor) {
    var timer = (Effect.TimerScheduled<?>) actor.getAllEffects().getLast();
    timer.send().apply();
    actor.runOne();
    return timer.duration();
  }

  @Test
  void stoppingTheActorInterruptsTheJob() throws Exception {
    CountDownLatch interrupted = new CountDownLatch(1);
    ActorRef<PeriodicJob.Command> actor =
        spawn(
            Duration.ofHours(1),
            () -> {
              try {
                new CountDownLatch(1).await();
              } finally {
                interrupted.countDown();
              }
            });
    awaitNextRun();

    kit.stop(actor);

    assertThat(interrupted.await(1, TimeUnit.MINUTES)).isTrue();
  }
}
