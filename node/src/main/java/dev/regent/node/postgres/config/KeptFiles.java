package dev.regent.node.postgres.config;

import dev.regent.core.report.Change;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an operator's files that Regent has to replace or remove, in {@code <data>.kept/files}.
 * Regent never deletes them.
 */
public final class KeptFiles {
  private static final Logger LOG = LoggerFactory.getLogger(KeptFiles.class);

  private final Path data;
  private volatile Consumer<Change> history = change -> {};

  public KeptFiles(Path data) {
    this.data = data;
  }

  /** Sets the listener for the history entry about each file. */
  public void onChange(Consumer<Change> listener) {
    history = listener;
  }

  /** Returns the finding about an edit that has not been replaced yet. */
  public static Finding edited(Path file, String setting) {
    return Finding.warning(
        ProblemCode.POSTGRESQL_CONF_EDITED,
        "%s was edited. The edit applies to this member only, until Regent generates the file again"
            .formatted(file),
        "make the change with %s instead".formatted(setting));
  }

  /**
   * Keeps the content of an edited file that is about to be replaced.
   *
   * @param setting the setting that the operator should use instead
   */
  public synchronized void copyEdited(Path file, byte[] content, String setting)
      throws IOException {
    Path copy = place(file);
    Durable.write(copy, content);
    report(describeReplaced(file, setting, copy), file, copy);
  }

  /** Returns the message about an edited file that has been replaced. */
  public static String describeReplaced(Path file, String setting, Path copy) {
    return "%s was edited, and Regent has replaced it: use %s instead. The edited file is in %s"
        .formatted(file.getFileName(), setting, copy);
  }

  /** Moves a file of another owner or a stale socket out of the data directory. */
  public synchronized void moveForeign(Path file) throws IOException {
    Path copy = place(file);
    Durable.rename(file, copy);
    report(
        "%s would prevent a rewind or a clone, so Regent has moved it to %s".formatted(file, copy),
        file,
        copy);
  }

  /** Keeps the saved copy of a file that a rewind or a clone has deleted or replaced. */
  public synchronized void moveReplaced(Path saved, Path file) throws IOException {
    Path copy = Files.move(saved, place(file));
    Durable.syncFolder(copy.resolveSibling(""));
    report(
        ("a rewind or a clone has deleted or replaced %s. The former file is in %s: keep your own"
                + " files outside the data directory")
            .formatted(file, copy),
        file,
        copy);
  }

  private Path place(Path file) throws IOException {
    Path folder = data.resolveSibling(data.getFileName() + ".kept").resolve("files");
    OwnerOnly.makeFolder(folder.resolveSibling(""));
    OwnerOnly.makeFolder(folder);
    for (int number = 1; true; number++) {
      Path place = folder.resolve(file.getFileName() + "." + number);
      if (!Files.exists(place, LinkOption.NOFOLLOW_LINKS)) {
        return place;
      }
    }
  }

  private void report(String sentence, Path file, Path copy) {
    LOG.warn(sentence);
    history.accept(
        new Change(
            Change.Kind.FILES,
            sentence,
            Map.of("state", "kept", "file", file.toString(), "copy", copy.toString())));
  }
}
