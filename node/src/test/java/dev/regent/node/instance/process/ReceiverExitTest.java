package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiverExitTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final String RECEIVER = "postgres: pg-1: walreceiver streaming 0/3000060";
  private static final String UNTITLED = "postgres -D data";

  /** Each letter is what one listing finds: the receiver, an untitled process, or nothing. */
  @ParameterizedTest
  @CsvSource({
    "--, no process",
    "rr--, a receiver that exits",
    "-r-r--, a receiver that restarts between two checks",
    "aaa--, a process that is slow to set its title",
    "-ar--, a receiver that starts during a check",
    "abab, clients that connect continuously"
  })
  void s5NeedsTwoConsecutiveChecksWithoutAReceiver(String listings, String situation)
      throws Exception {
    try (TitledProcess receiver = TitledProcess.start(RECEIVER);
        TitledProcess one = TitledProcess.start(UNTITLED);
        TitledProcess other = TitledProcess.start(UNTITLED)) {
      Map<String, ProcessHandle> named =
          Map.of("r", receiver.handle(), "a", one.handle(), "b", other.handle());
      Iterator<String> next = listings.chars().mapToObj(Character::toString).iterator();

      ReceiverExit.await(
          new ProcessWatch(() -> Stream.ofNullable(named.get(next.next())), "walreceiver"),
          LONG,
          LONG);

      assertThat(next).as(situation).isExhausted();
      assertThat(named.values()).allMatch(ProcessHandle::isAlive);
    }
  }

  @Test
  void aReceiverIsTerminatedAfterTheGracePeriod() throws Exception {
    try (TitledProcess receiver = TitledProcess.start(RECEIVER)) {
      ReceiverExit.await(watch(receiver), Duration.ZERO, LONG);

      assertThat(receiver.handle().onExit()).succeedsWithin(LONG);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {RECEIVER, UNTITLED})
  void aPossibleReceiverThatRemainsFailsTheWait(String title) throws Exception {
    try (TitledProcess process = TitledProcess.start(title)) {
      assertThatThrownBy(() -> ReceiverExit.await(watch(process), LONG, Duration.ZERO))
          .hasMessageContaining("the WAL receiver has not stopped");
    }
  }

  private static ProcessWatch watch(TitledProcess process) {
    return new ProcessWatch(() -> Stream.of(process.handle()), "walreceiver");
  }
}
