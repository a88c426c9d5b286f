package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reports a saved nftables ruleset that includes the fence. While the node owns that table, the
 * kernel rejects the whole file. Otherwise the file installs an outdated fence.
 */
public record SavedRuleset(List<Path> files) implements Check {
  private static final Pattern FENCE = Pattern.compile("\\s*table\\s+inet\\s+regent_\\d+\\s*\\{");

  /** Checks the files that {@code nftables.service} loads on Debian and on Red Hat. */
  public static SavedRuleset ofThisMachine() {
    return new SavedRuleset(
        List.of(Path.of("/etc/nftables.conf"), Path.of("/etc/sysconfig/nftables.conf")));
  }

  @Override
  public List<Finding> findings() {
    return files.stream()
        .filter(SavedRuleset::hasFence)
        .map(
            file ->
                Finding.warning(
                    ProblemCode.FENCE_RULES_SAVED,
                    "%s contains Regent's table, so loading that file can fail as a whole"
                        .formatted(file),
                    "delete the block table inet regent_… from that file. To save a ruleset without"
                        + " it, see regent explain FENCE_RULES_SAVED"))
        .toList();
  }

  private static boolean hasFence(Path file) {
    try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
      return lines.anyMatch(line -> FENCE.matcher(line).lookingAt());
    } catch (IOException | UncheckedIOException e) {
      return false; // The file is missing, or only root may read it.
    }
  }
}
