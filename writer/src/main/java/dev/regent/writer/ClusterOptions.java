package dev.regent.writer;

import dev.regent.writer.load.postgres.Address;
import dev.regent.writer.load.postgres.Target;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The connection and report options that all commands share. */
final class ClusterOptions {
  @Option(
      names = "--hosts",
      paramLabel = "HOST:PORT,…",
      defaultValue = "${env:REGENT_HOSTS:-localhost:5432,localhost:15432}",
      description =
          "The cluster's servers; the writer finds the primary (env REGENT_HOSTS).%nDefault: localhost:5432,localhost:15432")
  String hosts = "";

  @Option(
      names = "--url",
      paramLabel = "JDBC-URL",
      description =
          "Takes hosts, database and user from jdbc:postgresql://a:1,b:2/db?user=…, instead of --hosts. Must not contain a password.")
  @Nullable String url;

  @Option(names = "--database", paramLabel = "NAME", description = "Default: ${DEFAULT-VALUE}")
  String database = "app";

  @Option(names = "--user", paramLabel = "NAME", description = "Default: ${DEFAULT-VALUE}")
  String user = "app";

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      defaultValue = "${env:REGENT_PASSWORD_FILE:-/run/regent/secrets/app}",
      description =
          "The file with the user's password (env REGENT_PASSWORD_FILE).%nDefault: /run/regent/secrets/app")
  Path passwordFile = Path.of("");

  @Option(
      names = "--settle",
      paramLabel = "SECONDS",
      description =
          "How long to wait for a primary, before writing and at the end. Default: ${DEFAULT-VALUE}")
  int settle = 60;

  @Option(
      names = "--socket-timeout",
      paramLabel = "SECONDS",
      description =
          "How long a server may be unresponsive before its session is dropped. Default: 5; a write"
              + " waits as long as the primary's TCP keepalives, which follow from its lease.")
  @Nullable Integer socketTimeout;

  @Option(
      names = "--progress",
      paramLabel = "MILLISECONDS",
      description = "The interval between progress lines. Default: ${DEFAULT-VALUE}")
  int progress = 1000;

  @Option(names = "--json", description = "Prints the final report as JSON on standard output.")
  boolean json;

  @Option(
      names = "--report",
      paramLabel = "FILE",
      description = "Also writes the JSON report to a file.")
  @Nullable Path report;

  Target target(CommandSpec command) {
    if (url != null && command.commandLine().getParseResult().hasMatchedOption("--hosts")) {
      throw usageError(command, "give --hosts or --url, not both");
    }
    atLeast(command, "--socket-timeout", (int) socketTimeout().toSeconds(), 1);
    atLeast(command, "--settle", settle, 0);
    atLeast(command, "--progress", progress, 100);
    if (!Files.isReadable(passwordFile)) {
      throw usageError(command, "--password-file: '" + passwordFile + "' cannot be read");
    }
    try {
      List<Address> addresses = url == null ? Address.parseAll(hosts) : List.of();
      Target target = new Target(addresses, database, user, passwordFile, Map.of());
      return url == null ? target : target.withUrl(url);
    } catch (IllegalArgumentException e) {
      throw usageError(command, (url == null ? "--hosts: " : "--url: ") + e.getMessage());
    }
  }

  Duration socketTimeout() {
    return Duration.ofSeconds(socketTimeout == null ? 5 : socketTimeout);
  }

  Duration settle() {
    return Duration.ofSeconds(settle);
  }

  Duration progress() {
    return Duration.ofMillis(progress);
  }

  static void atLeast(CommandSpec command, String option, double value, double least) {
    if (!(value >= least)) {
      throw usageError(command, option + " must be " + (long) least + " or more");
    }
  }

  static ParameterException usageError(CommandSpec command, String message) {
    return new ParameterException(command.commandLine(), message);
  }
}
