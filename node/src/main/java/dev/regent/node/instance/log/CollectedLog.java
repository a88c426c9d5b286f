package dev.regent.node.instance.log;

import dev.regent.node.disk.Folders;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads PostgreSQL's log from files, if the operator has enabled {@code logging_collector}. */
final class CollectedLog {
  /** The file in which PostgreSQL lists its current log files. */
  private static final String CURRENT = "current_logfiles";

  private static final Logger LOG = LoggerFactory.getLogger(CollectedLog.class);

  private static final int CHUNK = 1 << 16;

  private final Path data;
  private final Consumer<String> reader;

  /**
   * The size of each log file before this server started. Content up to that size was written by an
   * earlier server and is skipped.
   */
  private final Map<Path, Long> former = new HashMap<>();

  private Optional<Path> file = Optional.empty();
  private long position;
  private LogRecords records;

  /**
   * Prepares to read the log of a server that is about to start.
   *
   * @param reader receives each line in the format of PostgreSQL's standard output
   */
  CollectedLog(Path data, Consumer<String> reader) throws IOException {
    this.data = data;
    this.reader = reader;
    this.records = new LogRecords("", reader);
    Optional<Path> last = current();
    if (last.isPresent() && Files.isDirectory(last.get().resolveSibling(""))) {
      List<Path> files =
          Folders.list(last.get().resolveSibling("")).stream()
              .filter(Files::isRegularFile)
              .toList();
      for (Path each : files) {
        former.put(each, Files.size(each));
      }
    }
  }

  /** Reads the lines that were added since the last call. */
  synchronized void readNewLines() {
    try {
      readAll();
    } catch (IOException e) {
      LOG.debug("PostgreSQL's log files cannot be read", e);
    }
  }

  private void readAll() throws IOException {
    Optional<Path> now = current();
    if (!now.equals(file)) {
      readFile();
      file = now;
      position = now.map(it -> former.getOrDefault(it, 0L)).orElse(0L);
      records = new LogRecords(now.map(Path::toString).orElse(""), reader);
    }
    readFile();
  }

  private void readFile() throws IOException {
    if (file.isEmpty() || !Files.exists(file.get())) {
      return;
    }
    try (RandomAccessFile open = new RandomAccessFile(file.get().toFile(), "r")) {
      if (open.length() < position) {
        position = 0; // PostgreSQL has truncated the file to reuse it.
      }
      open.seek(position);
      byte[] chunk = new byte[CHUNK];
      for (int length = open.read(chunk); length > 0; length = open.read(chunk)) {
        position += length;
        records.add(new String(chunk, 0, length, StandardCharsets.UTF_8));
      }
    }
  }

  /**
   * The path of a current log file. {@code current_logfiles} lists one per format, and the first is
   * used.
   */
  private Optional<Path> current() throws IOException {
    Path names = data.resolve(CURRENT);
    if (!Files.exists(names)) {
      return Optional.empty();
    }
    return Files.readAllLines(names).stream()
        .map(line -> line.replaceFirst("^\\S+ ", ""))
        .filter(path -> !path.isEmpty())
        .map(data::resolve)
        .findFirst();
  }
}
