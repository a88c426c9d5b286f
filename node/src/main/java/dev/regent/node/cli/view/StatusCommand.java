package dev.regent.node.cli.view;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ConfiguredCommand;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.Terminal;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.SummaryLine;
import dev.regent.protocol.status.ClusterStatus.Tone;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Shows the cluster's status as the local node sees it. If the local node does not answer, asks the
 * other members and shows the first answer.
 */
@Command(
    name = "status",
    description =
        "Shows the primary, whether commits are safe, the next primary, and every member.",
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 0 a primary is ready, 1 none is, or no member answers."})
public class StatusCommand extends ConfiguredCommand {
  @Option(names = "--json", description = "Print the member's JSON response unchanged.")
  private boolean json;

  @Option(names = "--member", paramLabel = "NAME", description = "Query only this member.")
  private @Nullable String member;

  @Option(
      names = "--colours",
      paramLabel = "WHEN",
      description = "auto: on a terminal; always; never. Default: ${DEFAULT-VALUE}")
  private Colours colours = Colours.auto;

  /** The former spelling of {@code regent watch}. */
  @Option(names = "--watch", arity = "0..1", fallbackValue = "2", hidden = true)
  private @Nullable Integer watch;

  /** The constants are lower case because they are the option's values. */
  private enum Colours {
    auto,
    always,
    never;

    boolean wanted() {
      return switch (this) {
        case auto -> Terminal.colours();
        case always -> true;
        case never -> false;
      };
    }
  }

  public StatusCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  protected final boolean printsJson() {
    return json;
  }

  protected final boolean usesColours() {
    return colours.wanted();
  }

  @Override
  public Integer call() throws InterruptedException {
    if (watch != null) {
      Usage.checkSeconds(spec, "--watch", watch);
      if (!json && member == null) {
        return new WatchCommand(configuration)
            .watch(settingsIgnoringErrors(), spec.commandLine().getOut());
      }
    }
    NodeSettings settings = settingsIgnoringErrors();
    MemberClient<ClusterStatus> client = MemberHttp.of(settings).status(NodeClient.DEADLINE);
    Map<String, String> asked = toAsk(settings);
    int status = show(MemberAddresses.first(client, asked));
    while (watch != null) {
      Deadline.pause(Duration.ofSeconds(watch));
      status = show(MemberAddresses.first(client, asked));
    }
    return status;
  }

  /** Returns the members' addresses by name, in the order in which they are tried. */
  private Map<String, String> toAsk(NodeSettings settings) {
    if (member == null) {
      return MemberAddresses.configured(settings);
    }
    Map<String, String> addresses =
        member.equals(settings.me().name().name())
            ? MemberAddresses.configured(settings)
            : MemberAddresses.known(settings);
    @Nullable String address = addresses.get(member);
    if (address == null) {
      throw usageError(
          "--member %s: the members are %s"
              .formatted(member, String.join(", ", addresses.keySet())));
    }
    return Map.of(member, address);
  }

  private int show(Answer<ClusterStatus> answer) {
    PrintWriter out = spec.commandLine().getOut();
    return switch (answer) {
      case Answer.Received<ClusterStatus>(String text, ClusterStatus status) -> {
        out.print(json ? text : new StatusTable(status, colours.wanted()).render());
        out.flush();
        boolean served = status.servingPrimary().isPresent();
        if (json
            && !served
            && !status.summary().isEmpty()) { // Without --json, the summary already says this.
          SummaryLine last = status.summary().getLast();
          CommandOutput.error(
              spec,
              (last.tone() == Tone.BAD
                      ? "No primary accepts clients. "
                      : "This member cannot tell whether a primary accepts clients. ")
                  + last.text());
        }
        yield served ? ExitStatus.OK : ExitStatus.NO_PRIMARY;
      }
      case Answer.Missing<ClusterStatus>(String why, boolean isSlow) -> {
        CommandOutput.error(spec, "regent: no member answers: " + why);
        CommandOutput.error(
            spec, "Start the members if they are stopped; otherwise check their logs.");
        yield ExitStatus.NO_PRIMARY;
      }
    };
  }
}
