package dev.regent.docker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A released version, built from the commit that the changelog gives for it. */
public enum Release {
  /** Its members communicate without TLS, so current members reject them. */
  FIRST("0.1.0"),
  SECOND("0.2.0"),
  THIRD("0.3.0"),
  FOURTH("0.4.0"),
  FIFTH("0.5.0"),
  SIXTH("0.6.0");

  private static final Path CHANGELOG = Path.of("../CHANGELOG.md");
  private static final Duration BUILD = Duration.ofMinutes(20);

  private final String version;

  Release(String version) {
    this.version = version;
  }

  public static Release newest() {
    return values()[values().length - 1];
  }

  public String image() {
    return "regent:" + version;
  }

  private String commit() {
    Pattern row = Pattern.compile(Pattern.quote("| " + version + " | `") + "(\\w+)`");
    try {
      return row.matcher(Files.readString(CHANGELOG))
          .results()
          .findFirst()
          .orElseThrow(() -> new AssertionError("the changelog has no commit for " + version))
          .group(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Builds the image if it is not there, and returns the release's checkout. */
  public Path build() {
    Path folder = checkout();
    if (!Program.docker(BUILD, "", "image", "inspect", image()).succeeded()) {
      compose(folder, "build");
    }
    return folder;
  }

  /** Builds the Debian package if it is not there, and returns its directory. */
  public Path packages() {
    Path folder = checkout();
    Path target = folder.resolve("machines/target");
    if (!Files.isDirectory(target)) {
      String pom = folder.resolve("pom.xml").toString();
      run(
          "mvn",
          "-B",
          "-f",
          pom,
          "-pl",
          "machines",
          "-am",
          "-Dmaven.test.skip",
          "-Dunchecked",
          "package");
    }
    return target;
  }

  private Path checkout() {
    Path folder = Output.folder("releases").resolve(version);
    if (!Files.isDirectory(folder)) {
      Path archive = Output.file("releases", version + ".tar");
      run("git", "-C", "..", "archive", "--output", archive.toString(), commit());
      create(folder);
      run("tar", "--extract", "--file", archive.toString(), "--directory", folder.toString());
    }
    return folder;
  }

  /** Runs {@code docker compose} with that release's file, on the volumes of the tests' cluster. */
  Program.Result compose(Path folder, String... arguments) {
    return compose(image(), folder, arguments);
  }

  /** Runs that release's Compose file with another image. */
  Program.Result compose(String image, Path folder, String... arguments) {
    return Program.run(
            Stream.concat(
                    Stream.of(
                        "docker",
                        "compose",
                        "--project-name",
                        Compose.PROJECT,
                        "--file",
                        folder.resolve("docker-compose.yml").toString()),
                    Stream.of(arguments))
                .toList(),
            Map.of("REGENT_IMAGE", image),
            "",
            BUILD)
        .orFail();
  }

  private static void run(String... command) {
    Program.run(Stream.of(command).toList(), Map.of(), "", BUILD).orFail();
  }

  private static void create(Path folder) {
    try {
      Files.createDirectories(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
