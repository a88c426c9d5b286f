package dev.regent.node.instance;

import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Copies of newly initialized data directories. Copying one takes a fraction of the time of {@code
 * initdb}. Members share a template, and with it the system identifier, only if their names,
 * programs, settings and passwords are equal.
 */
final class DataTemplates {
  private static final Map<List<Object>, Path> TEMPLATES = new ConcurrentHashMap<>();
  private static final Path ROOT = createRoot();

  private DataTemplates() {}

  /** Creates a member's data directory from a template, or with {@code initialize}. */
  static void fill(MemberId member, PostgresSettings settings, Runnable initialize) {
    Path data = settings.dataDirectory();
    if (Files.exists(data)) {
      initialize.run();
      return;
    }
    try {
      List<Object> key =
          List.of(member, settings.binaries(), settings.own(), passwords(settings.secrets()));
      Path template = TEMPLATES.get(key);
      if (template == null) {
        initialize.run();
        TEMPLATES.put(key, copy(data, Files.createTempDirectory(ROOT, "").resolve("data")));
      } else {
        copy(template, data);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> passwords(Path folder) throws IOException {
    List<String> passwords = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        passwords.add(file.getFileName() + "=" + Files.readString(file));
      }
    }
    return passwords;
  }

  private static Path copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    return to;
  }

  private static Path createRoot() {
    try {
      Path root = Files.createTempDirectory("regent-templates");
      Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(root)));
      return root;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path root) {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
