package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.polling.PgBouncerVersion;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.text.BoundedText;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The installed PgBouncer program. */
record PgBouncerProgram(Path path, PgBouncerVersion version) {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  static Optional<Path> find() {
    String directories = "/usr/sbin:/usr/bin:" + System.getenv().getOrDefault("PATH", "");
    return Pattern.compile(File.pathSeparator)
        .splitAsStream(directories)
        .filter(directory -> directory.startsWith("/"))
        .map(directory -> Path.of(directory, "pgbouncer"))
        .filter(Files::isExecutable)
        .findFirst();
  }

  static PgBouncerProgram at(Path path) throws IOException, InterruptedException {
    return new PgBouncerProgram(path, PgBouncerVersion.parse(output(path, "--version")));
  }

  RunningProgram start(PoolerSettings settings) throws IOException {
    return settings.withLog(command(path, settings.configuration().toString())).start();
  }

  /**
   * Returns PgBouncer's errors if it rejects this configuration. PgBouncer has no option to only
   * check a file. The file must therefore specify no address or socket to listen on, so that
   * PgBouncer exits after reading it.
   */
  Optional<String> errorsIn(Path configuration) throws IOException, InterruptedException {
    String output = output(path, configuration.toString());
    if (!output.contains("cannot load config file") && !output.contains("TLS setup failed")) {
      return Optional.empty();
    }
    return Optional.of(
        output
            .lines()
            .filter(line -> line.contains(" ERROR "))
            .map(
                line ->
                    line.replaceFirst(".*? ERROR ", "").replaceFirst(" in configuration \\(.*", ""))
            // PgBouncer quotes a rejected value, and a connection string may have a password.
            .map(line -> line.replaceFirst("(?i)(password\\s*=).*", "$1" + KnownSecrets.HIDDEN))
            .collect(Collectors.joining("; ")));
  }

  private static String output(Path path, String argument)
      throws IOException, InterruptedException {
    BoundedText output = new BoundedText();
    if (command(path, argument)
        .output(in -> in.transferTo(output))
        .errorsToOutput()
        .run(TIMEOUT)
        .isEmpty()) {
      throw new IOException("%s %s did not finish".formatted(path, argument));
    }
    return output.toString();
  }

  private static Program command(Path path, String argument) {
    return Program.of(path.toString(), argument).unprivileged();
  }
}
