package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ledger of one finished run of the writer. A row that was acknowledged by a given time was
 * committed by then, and a row that was sent after that time was not. Only the few rows that were
 * in flight at that time may be present or absent.
 */
final class LedgerRun {
  private static final Logger LOG = LoggerFactory.getLogger(LedgerRun.class);

  private final ArchivedCluster archived;
  private final List<String[]> lines;

  /** Reads the ledger of the cluster's n-th run of the writer. */
  LedgerRun(ArchivedCluster archived, int number) throws IOException {
    this.archived = archived;
    Path file = archived.processes.folder().resolve("writer/ledger-%d.log".formatted(number));
    this.lines = Files.readAllLines(file).stream().map(line -> line.split(" ", -1)).toList();
  }

  /** Checks that the primary has exactly the rows of this run that were committed by that time. */
  void assertAsOf(Instant time) throws SQLException {
    Set<String> required = new HashSet<>();
    Set<String> allowed = new HashSet<>();
    boolean hasPassed = Long.parseLong(lines.getFirst()[2]) > time.toEpochMilli();
    for (String[] line : lines) {
      if (line[0].equals("s") && !hasPassed) {
        allowed.add(line[1]);
      } else if (line[0].equals("f")) {
        allowed.remove(line[1]);
      } else if (line[0].equals("a")) {
        long acknowledged = Long.parseLong(line[3]);
        hasPassed |= acknowledged > time.toEpochMilli();
        if (acknowledged < time.toEpochMilli()) {
          required.add(line[1]);
        }
      }
    }
    String query =
        "select coalesce(string_agg(id::text, ','), '') from regent_writes where run = '%s'"
            .formatted(lines.getFirst()[1]);
    List<String> present =
        Stream.of(archived.query(query).split(",")).filter(id -> !id.isEmpty()).toList();
    LOG.info(
        "as of {}: {} rows; the ledger requires {} and allows {}",
        time,
        present.size(),
        required.size(),
        allowed.size());
    required.removeAll(new HashSet<>(present));
    assertThat(required).as("missing rows").isEmpty();
    assertThat(present).as("later rows").filteredOn(id -> !allowed.contains(id)).isEmpty();
    assertThat(present).doesNotHaveDuplicates();
  }
}
