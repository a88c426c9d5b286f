package dev.regent.node.postgres.supervisors;

import dev.regent.node.disk.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/** Reads a machine's files. A file that is missing or unreadable counts as empty. */
record MachineFiles(Path root) {
  private static final int MAX_BYTES = 1 << 20;

  /** Locates an absolute path. A character that this locale cannot encode becomes an underscore. */
  Path path(String absolute) {
    try {
      return root.resolve(absolute.replaceFirst("^/+", "")).normalize();
    } catch (InvalidPathException e) {
      return path(absolute.replaceAll("[^ -~]", "_"));
    }
  }

  String read(Path file) {
    if (!Files.isRegularFile(file)) {
      return "";
    }
    try (InputStream in = Files.newInputStream(file)) {
      return new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }

  List<Path> list(Path folder, String glob) {
    try {
      return Folders.list(folder, glob).stream().sorted().toList();
    } catch (IOException | DirectoryIteratorException e) {
      return List.of();
    }
  }

  /** Returns the files that match an absolute pattern, in which every name may be a glob. */
  List<Path> matching(String pattern) {
    List<Path> found = List.of(root);
    for (String name : pattern.substring(1).split("/", -1)) {
      found = found.stream().flatMap(folder -> list(folder, name).stream()).toList();
    }
    return found;
  }
}
