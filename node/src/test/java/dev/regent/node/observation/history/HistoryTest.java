package dev.regent.node.observation.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.report.Change;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HistoryTest {
  private static final MemberId ME = new MemberId("pg-1");

  private static final Duration DEADLINE = Duration.ofSeconds(20);

  @TempDir private Path folder;
  private History history;

  @BeforeEach
  void begin() {
    history = new History(ME, folder);
  }

  /** Otherwise the history would write while its directory is being deleted. */
  @AfterEach
  void end() {
    saved();
  }

  @Test
  void theHistorySurvivesARestartAndATornLastLine() throws Exception {
    history.add(change("one"));
    history.add(change("two"));
    saved();
    Files.writeString( // Simulate a crash during a write.
        folder.resolve("history.jsonl"), "{\"number\":3,\"at", StandardOpenOption.APPEND);

    history = new History(ME, folder);
    history.add(change("three"));

    assertThat(last(history, 3).json()).contains("\"member\":\"pg-1\"", "\"sentence\":\"three\"");
    assertThat(history.entries()).extracting(Entry::number).containsExactly(1L, 2L, 3L);
    saved();
    assertThat(lines()).hasSize(4); // The truncated entry is on its own line.
    last(new History(ME, folder), 3);
  }

  @Test
  void theHistoryIsBoundedInMemoryAndOnDisk() throws Exception {
    for (int i = 1; i <= 1700; i++) {
      history.add(change("change " + i));
      if (i % 500 == 0) {
        saved();
      }
    }
    saved();

    assertThat(history.entries()).hasSize(500);
    assertThat(lines()).hasSizeLessThanOrEqualTo(1000);
  }

  @Test
  void aFollowerMissesNoEntryAndCanUnsubscribe() throws Exception {
    history.add(change("one"));
    history.add(change("two"));
    BlockingQueue<Long> seen = new LinkedBlockingQueue<>();
    history.follow(1, entry -> seen.add(entry.number()) && entry.number() < 3);
    history.add(change("three"));
    history.add(change("four"));
    last(history, 4);

    assertThat(seen).containsExactly(2L, 3L);
  }

  @Test
  void theHistoryStaysInMemoryIfItsFolderIsMissing() throws Exception {
    history = new History(ME, folder.resolve("missing"));
    history.add(change("one"));

    assertThat(last(history, 1).json()).contains("one");
  }

  private static Change change(String sentence) {
    return new Change(Change.Kind.CLUSTER, sentence, Map.of());
  }

  private void saved() {
    assertThat(history.awaitSaved(DEADLINE)).isTrue();
  }

  private List<String> lines() throws IOException {
    return Files.readAllLines(folder.resolve("history.jsonl"));
  }

  /** Waits until the entries up to this number exist. */
  private static Entry last(History history, long number) throws InterruptedException {
    BlockingQueue<Entry> arrived = new LinkedBlockingQueue<>();
    history.follow(number - 1, entry -> !arrived.add(entry));
    Entry entry = arrived.poll(20, TimeUnit.SECONDS);
    assertThat(entry).isNotNull();
    assertThat(entry.number()).isEqualTo(number);
    return entry;
  }
}
