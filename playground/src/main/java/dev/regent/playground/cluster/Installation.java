package dev.regent.playground.cluster;

import dev.regent.playground.machine.MachineException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;

/**
 * A copy of the build output, from which the cluster's processes run. The processes do not run from
 * the source tree, because a later build would replace their classes. Their user may also have no
 * access to the source tree.
 *
 * @param folder the location of the copy
 */
public record Installation(Path folder) {
  private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

  /** Copies the build output from a source tree. */
  static Installation copy(Path checkout, Path folder) {
    try {
      readableFolder(folder);
      for (String module : List.of("node", "writer")) {
        Path target = checkout.resolve(module).resolve("target");
        Path jars = readableFolder(folder.resolve(module));
        copyJars(target, "regent-" + module + "-*.jar", jars);
        copyJars(target.resolve("lib"), "*.jar", jars);
        put(checkout.resolve("docker").resolve(module + ".options"), folder);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Installation(folder);
  }

  private static void copyJars(Path from, String pattern, Path to) throws IOException {
    if (!Files.isDirectory(from)) {
      throw new MachineException("%s has no build output: run ./regent build".formatted(from));
    }
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(from, pattern)) {
      for (Path jar : jars) {
        put(jar, to);
      }
    }
  }

  /** Copies a file and makes it world-readable, regardless of the caller's umask. */
  private static void put(Path file, Path folder) throws IOException {
    Path copy = Files.copy(file, folder.resolve(file.getFileName()));
    // Keep the modification time. The JVM ignores a class data sharing archive if a jar's time
    // differs from the time stored in the archive.
    Files.setLastModifiedTime(copy, Files.getLastModifiedTime(file));
    Files.setPosixFilePermissions(copy, PosixFilePermissions.fromString("rw-r--r--"));
  }

  private static Path readableFolder(Path folder) throws IOException {
    Files.createDirectory(folder);
    return Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
  }

  /** Returns the command that runs a module's main class. The caller appends the arguments. */
  public List<String> program(String module, List<String> options) {
    return Stream.of(
            List.of(JAVA.toString(), "@" + folder.resolve(module + ".options")),
            options,
            List.of("-cp", folder.resolve(module) + "/*", "dev.regent." + module + ".Main"))
        .flatMap(List::stream)
        .toList();
  }
}
