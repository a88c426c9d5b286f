package dev.regent.node.addon.fleet.cli;

import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.FindingText;
import dev.regent.node.cli.command.Table;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.FleetStatus;
import dev.regent.protocol.status.FleetStatus.Line;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;

/** Shows all clusters of an arbiter, one line each. */
record FleetTable(CommandSpec spec, boolean json, boolean colours) {
  private static final List<String> HEAD = List.of("CLUSTER", "PRIMARY", "COMMITS", "IF IT FAILS");

  /**
   * Fetches the status from the shared arbiter at this address ({@code host:port}), and prints it.
   *
   * @return the exit status
   */
  int show(String address) {
    PrintWriter out = spec.commandLine().getOut();
    return switch (FleetClient.client().ask(address).join()) {
      case Answer.Received<FleetStatus>(String text, FleetStatus status) -> {
        out.print(json ? text : render(status));
        out.flush();
        yield status.clusters().stream().allMatch(line -> line.primary().isPresent())
            ? ExitStatus.OK
            : ExitStatus.NO_PRIMARY;
      }
      case Answer.Missing<FleetStatus>(String why, boolean isSlow) ->
          ExitStatus.notDone(spec, FleetClient.noAnswer(address, why));
    };
  }

  String render(FleetStatus status) {
    List<List<String>> rows = new ArrayList<>(List.of(HEAD));
    for (Line line : status.clusters()) {
      rows.add(
          List.of(
              line.cluster(),
              line.primary().orElse(line.known() ? "none" : "unknown"),
              line.commits(),
              line.next() + FindingText.tag(line.code())));
    }
    List<String> lines = Table.lines(rows);
    StringBuilder text = new StringBuilder(lines.getFirst()).append('\n');
    for (int row = 1; row < lines.size(); row++) {
      Tone tone = status.clusters().get(row - 1).tone();
      text.append(colours ? Table.colored(lines.get(row), tone) : lines.get(row)).append('\n');
    }
    status
        .warning()
        .or(() -> status.room().map(FleetStatus.Capacity::toString))
        .ifPresent(said -> text.append("\nThis arbiter: ").append(said).append('\n'));
    status.slowElections().ifPresent(said -> text.append("Note: ").append(said).append('\n'));
    return text.toString();
  }
}
