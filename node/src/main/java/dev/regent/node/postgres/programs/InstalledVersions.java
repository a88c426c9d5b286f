package dev.regent.node.postgres.programs;

import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds PostgreSQL's programs when several major versions are installed side by side. An existing
 * data directory uses the programs of its own version, and a new one uses the configured programs.
 */
public final class InstalledVersions {
  private static final Logger LOG = LoggerFactory.getLogger(InstalledVersions.class);

  /** Matches {@code /usr/lib/postgresql/17/bin}, as well as {@code /usr/pgsql-17/bin}. */
  private static final Pattern NUMBERED = Pattern.compile("(.*\\D)\\d\\d(/bin)");

  /** The directory under which Debian installs all major versions. */
  private static final Path USUAL = Path.of("/usr/lib/postgresql");

  private final Path configured;
  private final Path data;

  /** Caches the major version of each directory of programs, which never changes. */
  private final Map<Path, Integer> known = new ConcurrentHashMap<>();

  /**
   * The data directory's last known major version. It is remembered because a rewind moves the
   * directory away for a moment.
   */
  private volatile int last;

  private volatile Path announced;

  /**
   * Creates the lookup without reading any file.
   *
   * @param configured the configured directory of the programs
   * @param data the data directory, which need not exist
   */
  public InstalledVersions(Path configured, Path data) {
    this.configured = configured;
    this.data = data;
    this.announced = configured;
  }

  /** Returns commands that use the programs of the data directory's current major version. */
  public Commands commands() {
    return new Commands(this::selectFolder);
  }

  /**
   * Returns commands that use the programs of the given major version or, if it is not installed,
   * those of the data directory's version.
   */
  public Commands commands(IntSupplier major) {
    return new Commands(() -> folder(major.getAsInt()).orElseGet(this::selectFolder));
  }

  /** The folder of this major version; empty if it is not installed. */
  public Optional<Path> folder(int major) {
    return candidates(major).filter(folder -> majorOf(folder) == major).findFirst();
  }

  /** The directories that are searched for this major version, besides the configured one. */
  public List<Path> searchPath(int major) {
    return candidates(major).skip(1).distinct().toList();
  }

  private Stream<Path> candidates(int major) {
    Matcher numbered = NUMBERED.matcher(configured.toString());
    Stream<Path> beside =
        numbered.matches()
            ? Stream.of(Path.of(numbered.group(1) + major + numbered.group(2)))
            : Stream.empty();
    Path usual = USUAL.resolve(Integer.toString(major)).resolve("bin");
    return Stream.concat(Stream.of(configured), Stream.concat(beside, Stream.of(usual)));
  }

  private Path selectFolder() {
    last = VersionFile.findMajor(data).orElse(last);
    Path folder = last == 0 ? configured : folder(last).orElse(configured);
    if (!folder.equals(announced)) {
      announced = folder;
      LOG.info("{} is a PostgreSQL {} database: using the programs in {}", data, last, folder);
    }
    return folder;
  }

  /**
   * The major version of the programs in this directory; 0 if {@code postgres} cannot be run from
   * there.
   */
  private int majorOf(Path folder) {
    Integer before = known.get(folder);
    if (before != null) {
      return before;
    }
    if (!Files.isExecutable(folder.resolve("postgres"))) {
      return 0;
    }
    try {
      int major = ServerVersion.of(new Commands(folder)).major();
      known.put(folder, major);
      return major;
    } catch (IOException | PostgresException e) {
      return 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return 0;
    }
  }
}
