package dev.regent.node.runtime;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs programs without the Linux capability to change the host's firewall. Only the node needs
 * that capability; PostgreSQL and hooks must not have it. Without this class they could inherit the
 * capability from the node or, in a container, gain it by running {@code nft}.
 */
public final class Unprivileged {
  private static final List<String> COMMAND_PREFIX =
      Stream.of("/usr/bin/setpriv", "/bin/setpriv")
          .filter(program -> Files.isExecutable(Path.of(program)))
          .findFirst()
          .map(program -> List.of(program, "--no-new-privs", "--ambient-caps=-all"))
          .orElse(List.of());

  private Unprivileged() {}

  /**
   * Prefixes a command with {@code setpriv}, which executes the program under the same process ID.
   */
  public static List<String> command(List<String> command) {
    return Stream.concat(COMMAND_PREFIX.stream(), command.stream()).toList();
  }
}
