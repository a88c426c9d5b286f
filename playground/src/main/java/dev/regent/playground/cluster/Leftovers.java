package dev.regent.playground.cluster;

import dev.regent.playground.machine.MachineException;
import dev.regent.playground.machine.Signals;
import java.nio.file.Path;
import java.util.List;

/**
 * Kills the processes of a playground that is no longer in use, for example of a demo with {@code
 * --keep}.
 */
final class Leftovers {
  private static final int MAX_ATTEMPTS = 5;

  private Leftovers() {}

  /**
   * Kills all members, guards, servers and writers of this folder, which are recognized by their
   * command lines.
   */
  static void end(Path playground) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      List<ProcessHandle> found =
          ProcessHandle.allProcesses().filter(process -> isOf(playground, process)).toList();
      if (found.isEmpty()) {
        return;
      }
      found.forEach(Signals::kill);
    }
    throw new MachineException(
        "processes of %s did not exit: find them with ps and kill them".formatted(playground));
  }

  private static boolean isOf(Path playground, ProcessHandle process) {
    List<String> words = process.info().arguments().map(List::of).orElse(List.of());
    if (words.contains("-Dconfig.file=" + playground.resolve("application.conf"))) {
      // Match only nodes, not commands such as regent status.
      return words.getLast().equals("node");
    }
    String inside = playground + "/";
    boolean guardOrServer =
        words.stream()
            .map(word -> word.replaceFirst("^--pgdata=", ""))
            .anyMatch(word -> word.startsWith(inside) && word.contains("/data"));
    boolean ours =
        words.contains("-D")
            || words.contains("dev.regent.node.fencing.GuardMain")
            || words.stream().anyMatch(word -> word.startsWith("--pgdata="));
    boolean writer =
        words.contains("dev.regent.writer.Main")
            && words.stream().anyMatch(word -> word.startsWith(inside + "writer/"));
    return (guardOrServer && ours) || writer;
  }
}
