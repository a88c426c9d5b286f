package dev.regent.node.cli.view;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ArbiterPage;
import dev.regent.node.cli.command.ConfiguredCommand;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.FleetStatus;
import dev.regent.protocol.text.PlainJson;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Has every member examine itself, and says what to mend and how. */
@Command(
    name = "doctor",
    description = {
      "Looks for what will make trouble: on every member, and between them.",
      "Changes nothing, and takes some seconds at most. Says how to mend what it finds."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 0 nothing was found, 1 something was."})
public final class DoctorCommand extends ConfiguredCommand {
  @Option(names = "--json", description = "The findings for programs.")
  private boolean json;

  @Option(
      names = "--all",
      arity = "0..1",
      paramLabel = "HOST:PORT",
      fallbackValue = ArbiterPage.DEFAULT,
      description =
          "Look at the arbiter of many clusters that has its page there, and at how each cluster is. "
              + "Default: ${FALLBACK-VALUE}")
  private @Nullable String all;

  public DoctorCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    if (all != null) {
      return switch (ArbiterPage.client().ask(all).join()) {
        case Answer.Told<FleetStatus>(String text, FleetStatus told) ->
            tell(told.findings(), told.clusters().size() + " clusters");
        case Answer.Silent<FleetStatus>(String why) ->
            ExitStatus.notDone(spec, ArbiterPage.silent(all, why));
      };
    }
    NodeSettings settings = settingsIgnoringErrors();
    Map<String, String> members = MemberAddresses.ofMembers(settings);
    DoctorClient doctor = new DoctorClient(MemberHttp.of(settings));
    List<Finding> findings = doctor.examine(members);
    if (!json) {
      doctor.sites().forEach(spec.commandLine().getOut()::println);
    }
    return tell(findings, String.join(", ", members.keySet()));
  }

  private int tell(List<Finding> findings, String examined) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(PlainJson.mapper().valueToTree(Map.of("findings", findings)).toPrettyString());
    } else {
      findings.forEach(finding -> out.println(FindingText.of(finding)));
      out.println(
          findings.isEmpty()
              ? "Nothing to mend on " + examined
              : "%d to mend".formatted(findings.size()));
    }
    out.flush();
    return findings.isEmpty() ? ExitStatus.OK : ExitStatus.FINDINGS;
  }
}
