package dev.regent.node.cli.view;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ArbiterPage;
import dev.regent.node.cli.command.ConfiguredCommand;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.cli.command.OwnNode;
import dev.regent.node.cli.command.Terminal;
import dev.regent.node.cli.command.Usage;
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
import picocli.CommandLine.ParameterException;

/** Shows the cluster's status, as this node sees it or else the first other member that answers. */
@Command(
    name = "status",
    description =
        "Shows who is primary, whether commits are safe, who takes over, and each member.",
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 0 a primary is ready, 1 none is, or no member answers."})
public final class StatusCommand extends ConfiguredCommand {
  @Option(names = "--json", description = "The member's answer as it is, for programs.")
  private boolean json;

  @Option(names = "--member", paramLabel = "NAME", description = "Ask this member and no other.")
  private @Nullable String member;

  @Option(
      names = "--colours",
      paramLabel = "WHEN",
      defaultValue = "auto",
      description = "auto: on a terminal; always; never. Default: ${DEFAULT-VALUE}")
  private Colours colours = Colours.auto;

  @Option(
      names = "--all",
      arity = "0..1",
      paramLabel = "HOST:PORT",
      fallbackValue = ArbiterPage.DEFAULT,
      description =
          "Show all clusters of the arbiter of many that has its page there, one line each, those "
              + "in trouble first. Default: ${FALLBACK-VALUE}")
  private @Nullable String all;

  /** What {@code regent watch} was called. */
  @Option(names = "--watch", arity = "0..1", fallbackValue = "2", hidden = true)
  private @Nullable Integer watch;

  /** Named as the operator writes it. */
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

  @Override
  public Integer call() throws InterruptedException {
    if (all != null) {
      return new FleetTable(spec, json, colours.wanted()).show(all);
    }
    if (watch != null) {
      Usage.checkSeconds(spec, "--watch", watch);
      if (!json && member == null) {
        return new WatchCommand(configuration)
            .watch(settingsIgnoringErrors(), spec.commandLine().getOut());
      }
    }
    NodeSettings settings = settingsIgnoringErrors();
    MemberClient<ClusterStatus> client = MemberHttp.of(settings).status(OwnNode.DEADLINE);
    Map<String, String> asked = toAsk(settings);
    int status = show(MemberAddresses.first(client, asked));
    while (watch != null) {
      Thread.sleep(Duration.ofSeconds(watch));
      status = show(MemberAddresses.first(client, asked));
    }
    return status;
  }

  /** Names and addresses, in the order in which they are asked. */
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
      throw new ParameterException(
          spec.commandLine(),
          "--member %s: the members are %s"
              .formatted(member, String.join(", ", addresses.keySet())));
    }
    return Map.of(member, address);
  }

  private int show(Answer<ClusterStatus> answer) {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    return switch (answer) {
      case Answer.Told<ClusterStatus>(String text, ClusterStatus status) -> {
        out.print(json ? text : new StatusTable(status, colours.wanted()).render());
        out.flush();
        boolean served = status.servingPrimary().isPresent();
        if (json
            && !served
            && !status.summary().isEmpty()) { // Without --json the first lines say it.
          SummaryLine last = status.summary().getLast();
          err.println(
              (last.tone() == Tone.BAD
                      ? "No primary accepts clients. "
                      : "Whether a primary accepts clients is not known here. ")
                  + last.text());
        }
        err.flush();
        yield served ? ExitStatus.OK : ExitStatus.NO_PRIMARY;
      }
      case Answer.Silent<ClusterStatus>(String why) -> {
        err.println("regent: no member answers: " + why);
        err.println("Start them (docker compose up -d); if they run, see docker compose logs.");
        err.flush();
        yield ExitStatus.NO_PRIMARY;
      }
    };
  }
}
