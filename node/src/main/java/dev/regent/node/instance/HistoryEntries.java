package dev.regent.node.instance;

import dev.regent.core.report.Change;
import java.util.function.Consumer;

/**
 * Passes on the history entries that no decision causes, such as one about a file that was kept.
 */
final class HistoryEntries implements Consumer<Change> {
  private volatile Consumer<Change> listener = change -> {};

  void sendTo(Consumer<Change> next) {
    listener = next;
  }

  @Override
  public void accept(Change change) {
    listener.accept(change);
  }
}
