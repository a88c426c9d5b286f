package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Only the recorded copy can be primary again, not any data under the member's name. */
@OnPlayground(shared = true)
@Order(1)
final class PrimaryCopyIT {
  private static final Duration LONG_ENOUGH = Duration.ofSeconds(5);

  /**
   * The standby is down and the primary's data is replaced. No member serves clients until the
   * right copy is back.
   */
  @Test
  void aPrimaryServesOnlyItsRecordedCopy(ProcessCluster cluster) throws Exception {
    Member standby = cluster.member(cluster.awaitRedundant().inSync().iterator().next());
    Member primary = cluster.primary();
    UnmanagedServer place = new UnmanagedServer(cluster.processes(), primary);
    try (RunningWriter writer = cluster.write()) {
      standby.stop();
      cluster.await("the primary stands alone", now -> now.inSync().isEmpty());
      writer.awaitWrites();
      primary.stop();
      place.putAside();
      place.copyFrom(new UnmanagedServer(cluster.processes(), standby));
      primary.start();
      cluster.await("it says what is wrong", now -> log(primary).contains("it cannot be elected"));
      Instant end = Instant.now().plus(LONG_ENOUGH);
      cluster.await("nobody serves", now -> isUnserved(now) && Instant.now().isAfter(end));

      primary.stop();
      place.putBack();
      primary.start();
      writer.awaitWrites();
      standby.start();
      Status after = cluster.awaitRedundant();

      writer.finish().assertNothingLost();
      assertThat(after.primary()).contains(primary.name());
    }
  }

  private static boolean isUnserved(Status status) {
    assertThat(status.served()).as("a member serves clients: %s", status).isFalse();
    return true;
  }

  private static String log(Member member) {
    try {
      return Files.readString(member.log());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
