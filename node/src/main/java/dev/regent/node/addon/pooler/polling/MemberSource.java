package dev.regent.node.addon.pooler.polling;

import dev.regent.protocol.text.PasswordText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The data members that the operator has listed.
 *
 * @param arguments the members given on the command line, which take precedence
 * @param file a file with one member per line
 */
public record MemberSource(List<String> arguments, Path file) {
  public MemberSource {
    arguments = List.copyOf(arguments);
  }

  /**
   * Reads the current list, which has at least one member.
   *
   * @throws IllegalArgumentException if the list is empty or has an invalid entry
   */
  public List<Endpoint> read() throws IOException {
    List<String> written =
        arguments.isEmpty() && Files.exists(file)
            ? PasswordText.withoutMark(Files.readString(file))
                .lines()
                .map(line -> line.replaceFirst("#.*", ""))
                .filter(line -> !line.isBlank())
                .toList()
            : arguments;
    if (written.isEmpty()) {
      throw new IllegalArgumentException(
          "no members are given: list them on the command line or in " + file);
    }
    return written.stream().map(Endpoint::parse).toList();
  }
}
