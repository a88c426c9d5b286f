package dev.regent.node.cli.view;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ConfiguredCommand;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.FindingText;
import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.text.PlainJson;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs the checks on every member, and prints the problems with their remedies. */
@Command(
    name = "doctor",
    description = {
      "Checks every member for problems, and compares the members with each other.",
      "Prints a remedy for each problem. Changes nothing, and takes a few seconds at most."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 0 no problems were found, 1 there are problems."})
public class DoctorCommand extends ConfiguredCommand {
  @Option(names = "--json", description = "Print the findings as JSON.")
  private boolean json;

  record Output(List<Finding> findings, List<Finding> hints) {}

  public DoctorCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    NodeSettings settings = settingsIgnoringErrors();
    Map<String, String> members = MemberAddresses.ofMembers(settings);
    DoctorClient doctor = new DoctorClient(MemberHttp.of(settings));
    List<Finding> findings = doctor.examine(members);
    if (!json) {
      doctor.sites().forEach(spec.commandLine().getOut()::println);
    }
    return print(findings, doctor.hints(), String.join(", ", members.keySet()));
  }

  protected final int print(List<Finding> findings, String examined) {
    return print(findings, List.of(), examined);
  }

  private int print(List<Finding> findings, List<Finding> hints, String examined) {
    PrintWriter out = spec.commandLine().getOut();
    if (json) {
      out.println(PlainJson.mapper().valueToTree(new Output(findings, hints)).toPrettyString());
    } else {
      out.print(findings.isEmpty() ? "" : FindingText.of(findings) + "\n");
      out.println(
          findings.isEmpty()
              ? "No problems found on " + examined
              : "Found %d problem%s. Run regent explain CODE for details."
                  .formatted(findings.size(), findings.size() == 1 ? "" : "s"));
      hints.forEach(hint -> out.print("%nHint for %s".formatted(FindingText.of(hint))));
    }
    out.flush();
    return findings.isEmpty() ? ExitStatus.OK : ExitStatus.FINDINGS;
  }
}
