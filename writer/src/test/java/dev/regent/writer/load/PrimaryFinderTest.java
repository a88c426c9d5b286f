package dev.regent.writer.load;

import static dev.regent.writer.load.FakeServers.Manner.PRIMARY;
import static dev.regent.writer.load.FakeServers.Manner.REFUSING;
import static dev.regent.writer.load.FakeServers.Manner.SILENT;
import static dev.regent.writer.load.FakeServers.Manner.STANDBY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.writer.load.postgres.Address;
import dev.regent.writer.load.postgres.Session;
import dev.regent.writer.report.Recorder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PrimaryFinderTest {
  private static final Address MASTER = new Address("pg-master", 5432);
  private static final Address SLAVE = new Address("pg-slave", 5432);

  private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
  private final ManualTime time = ManualTime.get(kit.system());
  private final FakeServers servers = new FakeServers();
  private final TestProbe<Recorder.Command> recorder = kit.createTestProbe();
  private final TestProbe<PrimaryFinder.Primary> writer = kit.createTestProbe();
  private final TestProbe<PrimaryFinder.Primary> nobody = kit.createTestProbe();
  private final ActorRef<PrimaryFinder.Command> finder =
      kit.spawn(
          PrimaryFinder.create(
              new PrimaryFinder.Cluster(servers, List.of(MASTER, SLAVE), recorder.getRef())));

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  @Test
  void theHostThatIsOutOfRecoveryIsThePrimary() {
    servers.set(MASTER, STANDBY);
    servers.set(SLAVE, PRIMARY);

    finder.tell(find());

    assertThat(found(writer).address()).isEqualTo(SLAVE);
    assertThat(recorder.expectMessageClass(Recorder.PrimaryFound.class).host())
        .isEqualTo("pg-slave:5432");
  }

  @Test
  void aLongSearchReportsOnceWhyItCannotConnect() {
    servers.set(MASTER, STANDBY);
    finder.tell(find());

    Recorder.Announce report = new Recorder.Announce("cannot connect to pg-slave:5432 (refused)");

    recorder.awaitAssert(
        Duration.ofMinutes(1),
        () -> {
          time.timePasses(Duration.ofSeconds(2));
          return recorder.expectMessage(Duration.ofMillis(1), report);
        });

    pass(Duration.ofMillis(45));
    recorder.expectNoMessage(Duration.ZERO);
  }

  @Test
  void aHostThatNeverAnswersDelaysNoOther() {
    servers.set(MASTER, SILENT);
    servers.set(SLAVE, REFUSING);
    finder.tell(find());
    pass(Duration.ofMillis(300));
    writer.expectNoMessage(Duration.ZERO);

    servers.set(SLAVE, PRIMARY);
    pass(Duration.ofMillis(15));

    assertThat(found(writer).address()).isEqualTo(SLAVE);
  }

  @Test
  void aPromotionIsSeenOnTheSessionThatIsOpenAlready() {
    servers.set(SLAVE, STANDBY);
    finder.tell(find());
    pass(Duration.ofMillis(100));
    assertThat(servers.open).hasValue(1);

    servers.set(SLAVE, PRIMARY);
    pass(Duration.ofMillis(15));

    assertThat(found(writer).address()).isEqualTo(SLAVE);
  }

  @Test
  void everyWaitingWriterIsAnswered() {
    TestProbe<PrimaryFinder.Primary> other = kit.createTestProbe();
    finder.tell(find());
    finder.tell(new PrimaryFinder.Find(other.getRef(), Optional.empty()));
    servers.set(MASTER, PRIMARY);
    pass(Duration.ofMillis(15));

    List<Optional<Session>> sessions =
        Stream.of(writer, other)
            .map(PrimaryFinderTest::found)
            .map(PrimaryFinder.Primary::session)
            .toList();
    assertThat(sessions)
        .as("one goes on with the session")
        .hasSize(2)
        .containsOnlyOnce(Optional.empty());
  }

  @Test
  void aWriterThatSeeksAnotherPrimaryIsNotSentToTheSameOne() {
    servers.set(MASTER, PRIMARY);
    finder.tell(new PrimaryFinder.Find(writer.getRef(), Optional.of(MASTER)));
    pass(Duration.ofMillis(100));
    writer.expectNoMessage(Duration.ZERO);

    servers.set(SLAVE, PRIMARY);
    pass(Duration.ofMillis(15));

    assertThat(found(writer).address()).isEqualTo(SLAVE);
  }

  @Test
  void allSessionsAreClosedOnceNoWriterIsWaiting() {
    servers.set(SLAVE, STANDBY);
    finder.tell(find());
    pass(Duration.ofMillis(50));
    assertThat(servers.open).hasValue(1);

    finder.tell(new PrimaryFinder.Forget(writer.getRef()));
    pass(Duration.ofMillis(50));

    writer.awaitAssert(
        () -> {
          assertThat(servers.open).hasValue(0);
          return "all closed";
        });
  }

  @Test
  void aLostPrimaryIsReportedOnceForAllWriters() {
    servers.set(MASTER, PRIMARY);
    finder.tell(find());
    assertThat(found(writer).address()).isEqualTo(MASTER);
    recorder.expectMessageClass(Recorder.PrimaryFound.class);

    finder.tell(new PrimaryFinder.Lost(MASTER, "57P01"));
    finder.tell(new PrimaryFinder.Lost(MASTER, "08006"));

    assertThat(recorder.expectMessageClass(Recorder.PrimaryLost.class).reason()).isEqualTo("57P01");
    recorder.expectNoMessage();
  }

  private static PrimaryFinder.Primary found(TestProbe<PrimaryFinder.Primary> asker) {
    return asker.expectMessageClass(PrimaryFinder.Primary.class);
  }

  private PrimaryFinder.Find find() {
    return new PrimaryFinder.Find(writer.getRef(), Optional.empty());
  }

  /** Advances time in steps of the finder's pause, and lets the finder act after each. */
  private void pass(Duration duration) {
    Duration step = Duration.ofMillis(15);
    for (Duration passed = Duration.ZERO;
        passed.compareTo(duration) < 0;
        passed = passed.plus(step)) {
      time.timePasses(step);
      nobody.expectNoMessage(Duration.ofMillis(1));
    }
  }
}
