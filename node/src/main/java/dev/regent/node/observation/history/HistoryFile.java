package dev.regent.node.observation.history;

import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores entries in a file, one per line. When the file reaches twice {@code maxEntries} lines, it
 * is rewritten with only the newest entries. The file is never fsynced, because that would delay
 * PostgreSQL's own writes during a failover.
 */
final class HistoryFile {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryFile.class);

  private final Path file;
  private final int maxEntries;
  private int lines;

  /** Whether the last line is incomplete because of a crash or a full disk. */
  private boolean torn;

  HistoryFile(Path file, int maxEntries) {
    this.file = file;
    this.maxEntries = maxEntries;
  }

  /** Reads the last entries; empty if that fails. */
  List<Entry> read() {
    try {
      String content = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
      torn = !content.isEmpty() && !content.endsWith("\n");
      List<String> all = content.lines().toList();
      lines = all.size();
      return all.subList(Math.max(0, lines - maxEntries), lines).stream()
          .flatMap(line -> Entry.read(line).stream())
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      LOG.warn(
          "the history file cannot be read, so earlier entries are missing: {}",
          Failures.describe(e));
      return List.of();
    }
  }

  /** Appends an entry. Returns why that failed; empty if it succeeded. */
  String append(Entry entry, List<Entry> all) {
    try {
      if (lines >= 2 * maxEntries) {
        Path complete = file.resolveSibling("history.new");
        Files.writeString(
            complete, all.stream().map(each -> each.json() + "\n").collect(Collectors.joining()));
        Files.move(complete, file, StandardCopyOption.ATOMIC_MOVE);
        lines = all.size();
      } else {
        Files.writeString(
            file,
            (torn ? "\n" : "") + entry.json() + "\n",
            StandardOpenOption.CREATE,
            StandardOpenOption.APPEND);
        lines++;
      }
      torn = false;
      return "";
    } catch (IOException e) {
      torn = true;
      return Failures.describe(e);
    }
  }
}
