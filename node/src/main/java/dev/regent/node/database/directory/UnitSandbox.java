package dev.regent.node.database.directory;

import dev.regent.node.runtime.Program;
import dev.regent.protocol.text.BoundedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The directories to which the systemd unit lets the node write. A command runs outside the unit,
 * so it can write to directories that are read-only for the node.
 *
 * @param properties the output of {@code systemctl show}; empty if there is no unit
 */
public record UnitSandbox(String properties) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The directories that each of these options hides from the node. */
  private static final Map<String, List<String>> HIDDEN =
      Map.of(
          "ProtectHome", List.of("/home", "/root", "/run/user"),
          "PrivateTmp", List.of("/tmp", "/var/tmp"));

  /** Asks systemd. Without systemd, or without an answer, no directory counts as read-only. */
  public static UnitSandbox ofThisMachine() throws InterruptedException {
    if (!Files.isDirectory(Path.of("/run/systemd/system"))) {
      return new UnitSandbox("");
    }
    try {
      BoundedText properties = new BoundedText();
      Program systemctl =
          Program.of(
                  "systemctl",
                  "show",
                  "--property=ProtectSystem,ProtectHome,PrivateTmp,ReadWritePaths,StateDirectory",
                  "regent.service")
              .output(in -> in.transferTo(properties));
      return new UnitSandbox(systemctl.run(TIMEOUT).isPresent() ? properties.toString() : "");
    } catch (IOException e) {
      return new UnitSandbox("");
    }
  }

  /** Returns the option that hides the directory, even if {@code ReadWritePaths} lists it. */
  public Optional<String> optionThatHides(Path directory) {
    return HIDDEN.entrySet().stream()
        .filter(option -> values(option.getKey()).contains("yes"))
        .filter(option -> option.getValue().stream().anyMatch(directory::startsWith))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Whether the node may write to the directory, which must not contain symbolic links. */
  public boolean allowsWrites(Path directory) {
    return !values("ProtectSystem").contains("strict")
        || Stream.concat(
                values("ReadWritePaths").stream().map(path -> path.replaceFirst("^[-+]+", "")),
                values("StateDirectory").stream().map(name -> "/var/lib/" + name))
            .map(path -> resolved(Path.of(path)))
            .anyMatch(directory::startsWith);
  }

  private static Path resolved(Path path) {
    try {
      return path.toRealPath();
    } catch (IOException e) {
      return path;
    }
  }

  private List<String> values(String property) {
    return properties
        .lines()
        .filter(line -> line.startsWith(property + "="))
        .flatMap(line -> Stream.of(line.substring(property.length() + 1).split(" ", -1)))
        .filter(value -> !value.isEmpty())
        .toList();
  }

  /** Tells the operator how to make a directory writable for the node. */
  public static String fix(Path directory) {
    return "run systemctl edit regent and add the lines [Service] and ReadWritePaths=" + directory;
  }
}
