package dev.regent.node.addresses;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.network.messaging.MessagingFixture;
import dev.regent.node.runtime.AddressBook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressWatchTest {
  private static final Duration PERIOD = Duration.ofSeconds(1);

  @TempDir Path folder;
  private volatile AddressBook.Entry known = entry("192.0.2.1", false);

  @Test
  void movesAreReportedAndEveryChangeIsStored() {
    AddressFile file = new AddressFile(folder);
    try (MessagingFixture stage = new MessagingFixture()) {
      TestProbe<AddressBook.Entry> moves = stage.probe(AddressBook.Entry.class);
      stage.spawn(
          AddressWatch.create(
              new AddressWatch.Sources(() -> List.of("pg-1", "192.0.2.7"), host -> known, file),
              PERIOD,
              () -> moves.ref().tell(known)));
      moves.expectMessage(known);

      for (var next : List.of(entry("192.0.2.1", true), entry("2001:db8::1", false))) {
        known = next;
        moves.awaitAssert(
            () -> {
              stage.passes(PERIOD);
              return assertThat(file.read()).isEqualTo(Map.of("pg-1", next));
            });
      }

      moves.expectMessage(entry("2001:db8::1", false));
    }
  }

  @Test
  void damagedLinesOfTheFileAreSkipped() throws IOException {
    Files.writeString(
        folder.resolve("addresses"),
        "\0\0\0\npg-1 resolved\npg-2 resolved 192.0.2.2\r\npg-3 resolved 192.0.\npg-4 failing ::x\n");

    assertThat(new AddressFile(folder).read()).isEqualTo(Map.of("pg-2", entry("192.0.2.2", false)));
    assertThat(new AddressFile(folder.resolve("missing")).read()).isEmpty();
  }

  private static AddressBook.Entry entry(String address, boolean failing) {
    return new AddressBook.Entry(AddressBook.ofProcess().of(address).addresses(), failing);
  }
}
