package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this member's log files when its data directory is rewound or replaced, and removes those
 * of the source. By default, PostgreSQL's {@code log_directory} is inside the data directory.
 *
 * @param configured returns the value of {@code log_directory}
 */
public record MemberLogs(SideFolder side, Supplier<String> configured) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberLogs.class);

  /** The file in which PostgreSQL lists its current log files, each after its format. */
  private static final String CURRENT = "current_logfiles";

  /** Matches the names at the top of a data directory that are not only for log files. */
  private static final Pattern RESERVED = Pattern.compile("\\.*|base|global|pg_(?!log$|logs$).*");

  /** Moves the log files out of a directory, because {@code pg_rewind} would overwrite them. */
  void moveAside(Path directory) throws IOException {
    for (String name : folders(directory)) {
      Path folder = directory.resolve(name);
      if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
        OwnerOnly.makeFolder(side.logs);
        Durable.deleteTree(side.logs.resolve(name));
        Durable.rename(folder, side.logs.resolve(name));
      }
    }
  }

  /** Replaces the source's log files in a finished copy with hard links to this member's own. */
  void restore(Path copy) throws IOException {
    for (String name : folders(copy)) {
      Durable.deleteTree(copy.resolve(name));
    }
    Durable.delete(copy.resolve(CURRENT));
    List<Path> own =
        Stream.concat(
                folders(side.data).stream().map(side.data::resolve),
                Folders.names(side.logs).map(side.logs::resolve))
            .filter(it -> Files.exists(it, LinkOption.NOFOLLOW_LINKS))
            .toList();
    for (Path folder : own) {
      Path target = copy.resolve(folder.toFile().getName());
      Durable.deleteTree(target);
      link(folder, target);
    }
    Durable.syncFolder(copy);
  }

  /** A damaged or foreign log file must not prevent the replacement of its directory. */
  private static void link(Path from, Path to) {
    try {
      if (Files.isSymbolicLink(from)) {
        Files.createSymbolicLink(to, Files.readSymbolicLink(from));
      } else if (Files.isDirectory(from)) {
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
        Folders.forEach(from, each -> link(each, to.resolve(each.toFile().getName())));
        Durable.syncFolder(to);
      } else {
        linkOrCopy(from, to);
      }
    } catch (IOException | DirectoryIteratorException e) {
      LOG.warn("cannot keep the log file {}: {}", from, Failures.describe(e));
    }
  }

  private static void linkOrCopy(Path from, Path to) throws IOException {
    try {
      Files.createLink(to, from);
    } catch (FileSystemException ofAnotherUser) {
      Files.copy(from, to);
    }
  }

  /** The folders at the top of a directory that are for log files. */
  private Set<String> folders(Path directory) {
    Stream<String> current = Stream.empty();
    try {
      current = Files.readAllLines(directory.resolve(CURRENT)).stream();
    } catch (IOException e) {
      // The server has not used the logging collector.
    }
    return Stream.concat(
            current.map(line -> line.substring(line.indexOf(' ') + 1)),
            Stream.of(configured.get() + "/"))
        .map(path -> path.replaceFirst("^(%s/|\\./)".formatted(Pattern.quote(side.data + "")), ""))
        .map(path -> path.substring(0, Math.max(0, path.indexOf('/'))))
        .filter(name -> !RESERVED.matcher(name).matches() && name.indexOf('\0') < 0)
        .collect(Collectors.toSet());
  }
}
