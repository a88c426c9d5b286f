package dev.regent.writer.ledger;

import dev.regent.testing.fuzz.Fuzzer;
import dev.regent.testing.fuzz.Parser;
import dev.regent.writer.load.postgres.Address;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Fuzzes the writer's parsers. */
class FuzzTest {
  @TestFactory
  Stream<DynamicTest> ledgerAndAddressParsersSurviveFuzzing(@TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("ledger");
    String ledger =
        """
        r 35be3695-d109-49d7-b6eb-1b622a0ea6b9 1000
        s 1
        a 1 pg-1:5432 1001
        f 2 rejected
        u 3 connection lost
        """;
    return Fuzzer.tests(
        List.of(
            Parser.ofFile(
                    "ledger",
                    Parser.bytes(List.of(ledger)),
                    file,
                    () -> {
                      List<Fact> facts = new ArrayList<>();
                      LedgerFile.read(file, facts::add);
                      return !facts.isEmpty();
                    })
                .rejectingWith(IOException.class)
                .rejectingWith(IllegalArgumentException.class),
            Parser.ofText(
                    "addresses",
                    List.of("pg-1,10.0.0.2:5433,[::1]:5432"),
                    text -> !Address.parseAll(text).isEmpty())
                .rejectingWith(IllegalArgumentException.class)));
  }
}
