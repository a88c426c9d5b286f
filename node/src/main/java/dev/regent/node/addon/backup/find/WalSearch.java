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

  /**
   * The result of a search.
   *
   * @param events sorted oldest first
   * @param omitted how many events exceeded the limit
   * @param isExact false if so many transactions were open that some rows were not counted
   */
  public record Result(List<Event> events, long omitted, boolean isExact) {}

  /** Searches parts of the history, which must be sorted oldest first. */
  public Result run(List<WalRange> ranges, EventFilter filter)
      throws IOException, InterruptedException {
    String system = history.ranges().getFirst().system().id();
    Names names = new Names(new LocalNames(repository.settings(), system));
    Findings findings = new Findings(names, filter);
    boolean isExact = true;
    for (WalRange range : ranges) {
      WalRange read = history.withMargins(range);
      progress.accept(
          "Searching %s of WAL.".formatted(Bytes.format(read.segments() * read.segmentSize())));
      Mistakes mistakes = new Mistakes(range, names, findings);
      new WalDump(repository, progress).read(read, Mistakes.MANAGERS, mistakes);
      isExact &= mistakes.isExact();
    }
    return new Result(findings.events(), findings.omitted(), isExact);
  }
}
