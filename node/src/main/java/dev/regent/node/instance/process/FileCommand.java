package dev.regent.node.instance.process;

import dev.regent.node.postgres.programs.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs an {@code archive_command} or {@code restore_command} the way PostgreSQL does. */
public record FileCommand(Commands commands, Path data, String text) {
  private static final Pattern PLACEHOLDER = Pattern.compile("%[pf%]");

  /**
   * Runs the command for one WAL file. Fails with its output if the exit status is not 0.
   *
   * @param path the path of the file
   */
  public void run(Duration limit, Path path, String name) throws IOException, InterruptedException {
    String complete =
        PLACEHOLDER
            .matcher(text)
            .replaceAll(
                found ->
                    Matcher.quoteReplacement(
                        switch (found.group()) {
                          case "%p" -> path.toString();
                          case "%%" -> "%";
                          default -> name;
                        }));
    String there = "cd \"$0\" && eval \"$1\"";
    commands.run(limit, List.of("/bin/sh", "-c", there, data.toString(), complete));
  }
}
