package dev.regent.node.runtime;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs programs without the Linux capability to change the host's firewall. Only the node needs
 * that capability; PostgreSQL and hooks must not have it. Without this class they could inherit the
 * capability from the node or, in a container, gain it by running {@code nft}.
 */
public final class Unprivileged {
  private static final Optional<String> SETPRIV =
      Stream.of("/usr/bin/setpriv", "/bin/setpriv")
          .filter(program -> Files.isExecutable(Path.of(program)))
          .findFirst();

  /**
   * The systemd unit sets this variable, because {@code nft} has no capability of its own on a
   * server. Programs such as {@code sudo} and {@code sendmail} then work as they do without Regent.
   */
  private static final boolean ALLOWS_SETUID = "yes".equals(System.getenv("REGENT_ALLOW_SETUID"));

  /**
   * By how much the launcher has lowered the node's nice value. Its programs do not inherit that.
   */
  private static final int RAISED = Integer.getInteger("launcher.raisedPriority", 0);

  private Unprivileged() {}

  /**
   * Prefixes a command with {@code setpriv}, which executes the program under the same process ID.
   */
  public static List<String> command(List<String> command) {
    List<String> nice = RAISED > 0 ? List.of("nice", "-n", Integer.toString(RAISED)) : List.of();
    String restriction = ALLOWS_SETUID ? "--inh-caps=-all" : "--no-new-privs";
    return Stream.concat(
            SETPRIV.stream().flatMap(it -> Stream.of(it, restriction, "--ambient-caps=-all")),
            Stream.concat(nice.stream(), command.stream()))
        .toList();
  }
}
