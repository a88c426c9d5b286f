package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.catalog.CurrentHistory;
import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.disk.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Lists what destroyed data in the archived WAL. It changes nothing, and its memory and scratch
 * space do not grow with the amount of WAL.
 */
public record WalSearch(Repository repository, CurrentHistory history, Consumer<String> progress) {

  /** Searches parts of the history, which must be sorted oldest first. */
  public Findings.Result run(List<WalRange> ranges, EventFilter filter)
      throws IOException, InterruptedException {
    String system = history.ranges().getFirst().system().id();
    Names names = new Names(new LocalNames(repository.settings(), system), filter.table());
    Findings.Result result = search(ranges, filter, names);
    if (!names.hasLateName()) {
      return result;
    }
    progress.accept("Later WAL has revealed a name or a partition, so the WAL is searched again.");
    return search(ranges, filter, names);
  }

  private Findings.Result search(List<WalRange> ranges, EventFilter filter, Names names)
      throws IOException, InterruptedException {
    Findings findings = new Findings(names, filter);
    for (WalRange range : ranges) {
      WalRange read = history.withMargins(range);
      progress.accept(
          "Searching %s of WAL.".formatted(Bytes.format(read.segments() * read.segmentSize())));
      new WalDump(repository, progress)
          .read(read, Mistakes.MANAGERS, new Mistakes(range, names, findings));
    }
    return findings.result();
  }
}
