package dev.regent.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryOrderTest {
  private final Instant now = Instant.now();

  /** An entry is given by its time, in hours from now. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "correct clocks,            -9 -5 -1,        -7 -3,      -9 -7 -5 -3 -1",
    "a clock that was ahead,    -9 720 721 -4,   -7 -3,      -9 -7 720 721 -4 -3",
    "an error that has passed,  -90 -20 -80 -10, -85 -50,    -90 -85 -20 -80 -50 -10",
    "a clock that was behind,   -9 -5 -900 -1,   -7 -3,      -900 -9 -7 -5 -3 -1",
    "first behind and then ahead, -9 -900 720 -1, -7,        -900 -9 -7 720 -1"
  })
  void anEntryOfAClockThatWasAheadPrecedesLaterEvents(
      String name, String one, String two, String merged) {
    assertThat(HistoryOrder.merged(List.of(entries(one), entries(two)))).isEqualTo(entries(merged));
  }

  @Test
  void aCancellationFromTheFutureIsNotThatOfThisCommand() {
    Instant since = now.minusSeconds(2);

    assertThat(Cancellation.newest(entries("-1 720"), "cancelled", since)).isEmpty();
    assertThat(Cancellation.newest(entries("-1 0 720"), "cancelled", since)).contains(entry("0"));
  }

  private List<JsonNode> entries(String hours) {
    return Stream.of(hours.split(" ")).map(this::entry).toList();
  }

  private JsonNode entry(String hours) {
    ObjectNode entry = JsonNodeFactory.instance.objectNode();
    entry.putObject("facts").put("cancelled", true);
    return entry.put("at", now.plus(Duration.ofHours(Long.parseLong(hours))).toString());
  }
}
