package dev.regent.node.observation.environment;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores stalls as text, one per line. The file is never fsynced, because its loss does no harm.
 * The methods block, and they log errors instead of throwing them. Not thread-safe.
 */
final class StallFile {
  private static final Logger LOG = LoggerFactory.getLogger(StallFile.class);
  private static final Pattern LINE = Pattern.compile("(\\w+) (\\d{1,15}) (\\d{1,15}) (\\d{1,15})");

  private final Path file;
  private boolean failing;

  StallFile(Path file) {
    this.file = file;
  }

  /** Reads the file. Skips lines that are damaged or that only a later version understands. */
  List<Stall> read() {
    try {
      return new String(Files.readAllBytes(file), UTF_8)
          .lines()
          .flatMap(line -> parse(line).stream())
          .limit(StallLog.MAX_ENTRIES)
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      LOG.warn("cannot read {}, so earlier pauses are missing: {}", file, Failures.describe(e));
      return List.of();
    }
  }

  private static Optional<Stall> parse(String line) {
    Matcher fields = LINE.matcher(line);
    if (!fields.matches()) {
      return Optional.empty();
    }
    return Arrays.stream(Stall.Kind.values())
        .filter(kind -> kind.name().equals(fields.group(1)))
        .findFirst()
        .map(
            kind ->
                new Stall(
                    kind,
                    Long.parseLong(fields.group(2)),
                    Long.parseLong(fields.group(3)),
                    Long.parseLong(fields.group(4))));
  }

  /** Replaces the content. */
  void write(List<Stall> stalls) {
    Path draft = file.resolveSibling(file.getFileName() + ".new");
    try {
      Files.writeString(draft, stalls.stream().map(StallFile::line).collect(Collectors.joining()));
      Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn(
            "cannot write {}, so pauses are recorded in memory only: {}",
            file,
            Failures.describe(e));
      }
      failing = true;
    }
  }

  private static String line(Stall stall) {
    return stall.kind()
        + " "
        + stall.atMillis()
        + " "
        + stall.millis()
        + " "
        + stall.count()
        + "\n";
  }
}
