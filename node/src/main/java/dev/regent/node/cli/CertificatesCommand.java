package dev.regent.node.cli;

import dev.regent.node.certificates.Authority;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Issues certificates for members and operators. The first run also creates the cluster's
 * certificate authority.
 */
@Command(
    name = "certificates",
    description = {
      "Creates the TLS certificates with which members authenticate each other.",
      "The first run also creates the cluster's certificate authority:"
          + " FOLDER/authority.crt and FOLDER/authority.key. Anyone who has this key"
          + " can create a member certificate, so do not store it on the members."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Copy each directory FOLDER/NAME to that member's regent.tls.folder (by"
          + " default /run/regent/tls). A running member uses replaced files without a"
          + " restart.",
      "Exit status: 0 done, 1 failed, 2 wrong usage."
    })
final class CertificatesCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--folder",
      required = true,
      paramLabel = "FOLDER",
      description =
          "The directory for the certificate authority and for one subdirectory per member.")
  private Path folder = Path.of("");

  @Option(
      names = "--member",
      paramLabel = "NAME=HOST[,HOST…]",
      description =
          "A member and its host as in application.conf, followed by any other names"
              + " or addresses that clients use for its PostgreSQL server. Repeat the"
              + " option for each member.")
  private Map<String, String> members = Map.of();

  @Option(
      names = "--operator",
      paramLabel = "NAME",
      description =
          "A person or program that sends commands over HTTPS. The certificate is"
              + " valid for one year. Repeat the option for each operator.")
  private List<String> operators = List.of();

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    Instant now = Instant.now();
    Output made = new Output(new LinkedHashMap<>(), new LinkedHashMap<>());
    try {
      Authority authority = Authority.in(folder, now);
      for (Map.Entry<String, String> member : members.entrySet()) {
        MemberId name = Usage.member(spec, member.getKey());
        Path place = folder.resolve(name.name());
        authority.issue(place, name, member.getValue(), now);
        made.members().put(name.name(), place.toString());
        say("%s: %s".formatted(name, place));
      }
      for (String operator : operators) {
        MemberId name = Usage.member(spec, operator);
        Path place = folder.resolve(name.name());
        authority.issueOperator(place, name, now);
        made.operators().put(name.name(), place.toString());
        say("operator %s: %s".formatted(name, place));
      }
      if (json) {
        CommandOutput.line(spec, Json.line(made));
      }
      return ExitStatus.OK;
    } catch (IOException | GeneralSecurityException e) {
      return ExitStatus.notDone(spec, Failures.describe(e));
    }
  }

  private void say(String sentence) {
    if (!json) {
      CommandOutput.line(spec, sentence);
    }
  }

  /** The output of {@code --json}. */
  record Output(Map<String, String> members, Map<String, String> operators) {}
}
