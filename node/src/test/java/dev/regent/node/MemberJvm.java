package dev.regent.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a program that ran with a member's heap limit and JVM options.
 *
 * @param output standard output and standard error, merged
 */
public record MemberJvm(int status, String output) {
  /** Runs the program with additional JVM options, and waits for it to exit. */
  public static MemberJvm run(Class<?> main, List<String> options, String argument)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin/java").toString());
    command.add("@../docker/node.options");
    command.addAll(options);
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName(), argument));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new MemberJvm(process.waitFor(), output);
  }
}
