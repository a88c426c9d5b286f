package dev.regent.node.addon.fleet.cli;

import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.FindingText;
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
  private static final String PLAIN = "\u001b[0m";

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
    status
        .clusters()
        .forEach(
            line ->
                rows.add(
                    List.of(
                        line.cluster(),
                        line.primary().orElse(line.known() ? "none" : "unknown"),
                        line.commits(),
                        line.next() + FindingText.tag(line.code()))));
    StringBuilder text = new StringBuilder();
    for (int row = 0; row < rows.size(); row++) {
      List<String> cells = rows.get(row);
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < cells.size(); column++) {
        int of = column;
        int width = rows.stream().mapToInt(each -> each.get(of).length()).max().orElse(0);
        line.append(cells.get(column)).append(" ".repeat(width - cells.get(column).length() + 2));
      }
      String plain = line.toString().stripTrailing();
      text.append(row == 0 ? plain : coloured(plain, status.clusters().get(row - 1))).append('\n');
    }
    status
        .warning()
        .or(() -> status.room().map(FleetStatus.Capacity::toString))
        .ifPresent(said -> text.append("\nThis arbiter: ").append(said).append('\n'));
    status.slowElections().ifPresent(said -> text.append("Note: ").append(said).append('\n'));
    return text.toString();
  }

  private String coloured(String text, Line line) {
    return colours ? colour(line.tone()) + text + PLAIN : text;
  }

  private static String colour(Tone tone) {
    return switch (tone) {
      case GOOD -> "\u001b[32m";
      case WARNING, UNKNOWN -> "\u001b[33m";
      case BAD -> "\u001b[31m";
    };
  }
}
