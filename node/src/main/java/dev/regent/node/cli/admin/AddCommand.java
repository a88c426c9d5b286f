package dev.regent.node.cli.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Adds a member and reports its progress. */
@Command(
    name = "add",
    description = {
      "Adds a member to a running cluster, or changes the priority of an existing one. No "
          + "member is restarted.",
      "The command returns once a majority has recorded the change. With --wait"
          + " it returns when the new member is in sync, or, for an arbiter or a member"
          + " with --nosync, when it is ready."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "A new member's application.conf must list all members, including itself."
          + " You can start its node before or after this command. Its data directory"
          + " must be empty, and is cloned from the primary.",
      "Also add the member to application.conf on the other members. That is not"
          + " urgent, because the recorded member list overrides the file.",
      "To change an existing member, repeat its --host, --role and ports, and"
          + " give the new --priority. Options that are left out return to their"
          + " defaults.",
      "Run this command on any member.",
      "Exit status: 0 done, 1 refused (nothing was changed) or not finished in time, 2 wrong "
          + "usage."
    })
public final class AddCommand extends ResultCommand {
  private static final Duration RECORDING_TIMEOUT = Duration.ofSeconds(30);

  @Parameters(paramLabel = "NAME", description = "Name of the member to add or to change.")
  private String name = "";

  @Option(
      names = "--host",
      required = true,
      paramLabel = "HOST",
      description = "Address or host name at which the other members reach this member.")
  private String host = "";

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      description = "data: runs PostgreSQL; arbiter: only votes. Default: ${DEFAULT-VALUE}")
  private String role = "data";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Port for the other members. Default: 7355")
  private @Nullable String port;

  @Option(
      names = "--ring-port",
      paramLabel = "PORT",
      description = "Port for gossip. Default: 7356")
  private @Nullable String ringPort;

  @Option(
      names = "--postgres-port",
      paramLabel = "PORT",
      description = "Port of its PostgreSQL. Default: 5432")
  private @Nullable String postgresPort;

  @Option(
      names = "--management-port",
      paramLabel = "PORT",
      description = "HTTP port for status and commands. Default: 7626")
  private @Nullable String managementPort;

  @Option(
      names = "--priority",
      paramLabel = "N",
      description =
          "0 to 1000. Among standbys with the same amount of WAL, the one with the"
              + " higher priority is promoted. Default: 0")
  private @Nullable String priority;

  @Option(
      names = "--nosync",
      description =
          "Never use this member as a synchronous standby, and never promote it in a"
              + " failover.")
  private boolean nosync;

  @Option(
      names = "--site",
      paramLabel = "SITE",
      description =
          "The member's site. A member outside the primary's site neither votes nor"
              + " confirms commits. Default: none")
  private @Nullable String site;

  @Option(
      names = "--wait",
      description = "Wait until the member is in sync, and print its progress.")
  private boolean wait;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "The timeout for --wait. Default: ${DEFAULT-VALUE}")
  private int timeout = 3600;

  private String shown = "";

  public AddCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    Usage.checkSeconds(spec, "--timeout", timeout);
    Member added;
    try {
      added = SettingsReader.configured(Json.line(member()));
    } catch (SettingsException e) {
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
    NodeSettings settings = settingsIgnoringErrors();
    NodeClient node = new NodeClient(settings);

    Optional<String> failure =
        node.sendUntilRecorded(
            new OperatorCommand.Add(added), told -> isRecorded(told, added), RECORDING_TIMEOUT);
    if (failure.isPresent()) {
      return notDone(failure.get());
    }
    say("%s is a member".formatted(name));
    return wait ? await(node, added) : recorded(node);
  }

  /** Converts this command's options to an entry of the member list in the configuration file. */
  private ListEntry member() {
    return new ListEntry(
        name, role, host, nosync, port, ringPort, postgresPort, managementPort, priority, site);
  }

  private static boolean isRecorded(ClusterStatus told, Member added) {
    return told.member(added.name().name())
        .filter(row -> row.address().equals(added.hostInAddress() + ":" + added.port()))
        .filter(row -> !row.leaving())
        .isPresent();
  }

  private int recorded(NodeClient node) throws InterruptedException {
    boolean runs =
        node.status().flatMap(told -> told.member(name)).filter(MemberRow::reachable).isPresent();
    say(
        runs
            ? "regent status shows its progress"
            : "its node does not answer yet: start it now (regent status shows its progress)");
    printJson(new Added(name, true, false));
    return ExitStatus.OK;
  }

  private int await(NodeClient node, Member added) throws InterruptedException {
    Optional<ClusterStatus> complete =
        node.await(Duration.ofSeconds(timeout), told -> printAndCheckEnd(told, added));
    if (complete.isEmpty()) {
      return notDone(
          ("%s is a member, but still %s after %d s: check regent status and the log"
                  + " of its node")
              .formatted(name, added.role() == Role.DATA ? "not in sync" : "not ready", timeout));
    }
    say("%s is %s".formatted(name, mayBeInSync(complete.get(), added) ? "in sync" : "ready"));
    printJson(new Added(name, true, true));
    return ExitStatus.OK;
  }

  /** Whether the member has finished joining. Until then, this also prints each new phase. */
  private boolean printAndCheckEnd(ClusterStatus told, Member added) {
    Optional<MemberRow> row = told.member(name);
    boolean complete =
        row.filter(it -> it.ready() && (it.inSync() || it.isPrimary() || !mayBeInSync(told, added)))
            .isPresent();
    // The full text of a starting member may advise running this very command.
    String phase =
        row.map(it -> it.phaseCode() == PhaseCode.STARTING ? "starting" : it.phase()).orElse("");
    if (!complete && !phase.isEmpty() && !phase.equals(shown)) {
      say("%s: %s".formatted(name, phase));
      shown = phase;
    }
    return complete;
  }

  private static boolean mayBeInSync(ClusterStatus told, Member added) {
    return added.promotable() && told.member(added.name().name()).filter(told::isRemote).isEmpty();
  }

  /**
   * The new member, in the format of the member list in the configuration file. Ports and the
   * priority are passed on as strings, because the settings reader parses and validates them.
   * Options that were not given are left out.
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  @JsonNaming(PropertyNamingStrategies.KebabCaseStrategy.class)
  record ListEntry(
      String name,
      String role,
      String host,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean nosync,
      @Nullable String port,
      @Nullable String ringPort,
      @Nullable String postgresPort,
      @Nullable String managementPort,
      @Nullable String priority,
      @Nullable String site) {}

  record Added(String member, boolean recorded, boolean ready) {}
}
