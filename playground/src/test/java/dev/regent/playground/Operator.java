package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.playground.cluster.Cluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs {@code regent} commands on a member, as the members' user. */
final class Operator {
  private final Cluster cluster;
  private final String member;
  private final Duration deadline;

  Operator(Cluster cluster, String member) {
    this(cluster, member, Duration.ofMinutes(3));
  }

  Operator(Cluster cluster, String member, Duration deadline) {
    this.deadline = deadline;
    this.cluster = cluster;
    this.member = member;
  }

  /** A command's exit status and output. */
  record Outcome(int status, String out, String err) {
    JsonNode json() throws IOException {
      return new ObjectMapper().readTree(out);
    }
  }

  Outcome exec(String... words) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            cluster
                .installation()
                .program("node", List.of("-Dconfig.file=" + cluster.configuration(member))));
    command.addAll(List.of(words));
    Path out = Files.createTempFile("regent", ".out");
    Path err = Files.createTempFile("regent", ".err");
    try {
      ProcessBuilder builder = new ProcessBuilder(cluster.plan().account().command(command));
      builder.environment().put("REGENT_MEMBER", member);
      Process process = builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
      if (!process.waitFor(deadline.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new IllegalStateException("regent %s does not end".formatted(List.of(words)));
      }
      return new Outcome(process.exitValue(), read(out), read(err));
    } finally {
      Files.delete(out);
      Files.delete(err);
    }
  }

  /** Returns the commands that have a line to themselves in the doctor's output. */
  static List<String> commandsIn(String advice) {
    return advice
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith("regent "))
        .flatMap(line -> Stream.of(line.split(" && ")))
        .distinct()
        .toList();
  }

  /** Runs these commands exactly as written. All must succeed. */
  void runs(List<String> commands) throws IOException, InterruptedException {
    for (String command : commands) {
      Outcome outcome = exec(command.substring("regent ".length()).split(" "));
      assertThat(outcome.status()).as("%s: %s", command, outcome).isZero();
    }
  }

  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
  }
}
