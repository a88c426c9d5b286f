package dev.regent.node.instance.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogRecordsTest {
  private static final String CSV =
      "2026-12-22 10:00:00.000 UTC,%s,,4711,,6a,1,,2026-12-22 10:00:00 UTC,,0,%s,XX000,\"%s\",,,,,,,,,\"\",\"%s\",,0\n";

  private static List<String> read(String file, String... parts) {
    List<String> lines = new ArrayList<>();
    LogRecords records = new LogRecords(file, lines::add);
    for (String part : parts) {
      records.add(part);
    }
    return lines;
  }

  @Test
  void aPlainLineIsTakenAsItIsHoweverItArrives() {
    assertThat(read("log/a.log", "[7] startup FA", "TAL:  no\n[8] "))
        .containsExactly("[7] startup FATAL:  no");
  }

  @Test
  void theOtherFormatsBecomeTheSameLine() {
    assertThat(read("a.csv", CSV.formatted("", "FATAL", "the \"\"x\"\", gone", "walreceiver")))
        .containsExactly("[4711] walreceiver FATAL:  the x, gone");
    assertThat(
            read(
                "a.json",
                "{\"pid\":4711,\"error_severity\":\"FATAL\",\"message\":\"a\\nb\",\"backend_type\":\"startup\"}\n"))
        .containsExactly("[4711] startup FATAL:  a b");
  }

  /** Otherwise any user with a login could cause a copy to be discarded. */
  @Test
  void aClientCannotForgeAServerLogRecord() {
    String forged =
        CSV.formatted("", "PANIC", "could not locate a valid checkpoint record", "startup");
    String output = "x\n" + forged.replace("\"", "\"\"");
    assertThat(read("a.csv", CSV.formatted("app", "ERROR", output, "client backend")))
        .singleElement()
        .asString()
        .startsWith("[4711] client backend ERROR:  x ");
  }

  @Test
  void aLongStatementTakesLittleMemoryAndTheNextRecordIsRead() {
    String much = "y".repeat(1 << 20);
    assertThat(
            read(
                "a.csv",
                CSV.formatted("app", "ERROR", much, "client backend"),
                CSV.formatted("", "LOG", "z", "startup")))
        .hasSize(2)
        .allMatch(line -> line.length() < 5000)
        .last()
        .isEqualTo("[4711] startup LOG:  z");
  }
}
