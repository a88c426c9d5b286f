package dev.regent.node.cli;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.Confirmation;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.instance.adopt.AdoptionRequest;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.node.postgres.supervisors.SupervisorSearch;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import dev.regent.protocol.values.Member.Role;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Marks an existing PostgreSQL data directory for adoption. At its next start, the node manages the
 * database in that directory without copying it.
 */
@Command(
    name = "adopt",
    description = {
      "Adopts the existing database in this member's data directory, without"
          + " dump and restore.",
      "New cluster: the first data member adopts the primary's data directory. The others "
          + "start empty, or adopt a standby or a base backup of the same database.",
      "A restored backup that contains recovery.signal is recovered first, using"
          + " its recovery settings.",
      "Existing cluster: a member adopts a standby or a base backup of the cluster's database, "
          + "instead of cloning it from the primary."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on the member's host while its node is stopped.",
      "The command only marks the directory and prints what will change. The"
          + " node does the rest when it starts.",
      "Exit status: 0 marked (with --dry-run: can be adopted; with --undo:"
          + " restored), 1 failed."
    })
final class AdoptCommand extends ResultCommand {
  private static final String NOT_CONFIRMED =
      "not confirmed, so nothing was marked. To keep the rows of an UNLOGGED table, run first: "
          + "alter table … set logged";

  private static final String EMPTIED =
      "UNLOGGED tables will be empty, and again after each start and each failover: ";

  @Option(names = "--dry-run", description = "Only check, and print what would be done.")
  private boolean dryRun;

  @Option(
      names = "--stop",
      description =
          "If PostgreSQL is running in the directory, stop it with a fast shutdown,"
              + " which disconnects clients.")
  private boolean stop;

  @Option(
      names = "--undo",
      description =
          "Cancel the adoption and restore the directory. This is possible until the"
              + " cluster accepts writes.")
  private boolean undo;

  @Option(
      names = "--empty-unlogged",
      description =
          "Accept that UNLOGGED tables lose their rows. Without this option you are"
              + " asked to confirm if there are any.")
  private boolean emptyUnlogged;

  /** Setup passes this option for a dry run, because it checks other supervisors itself. */
  @Option(names = "--supervised", hidden = true)
  private boolean supervised;

  /** Setup passes this option for a database that it is about to move into a subdirectory. */
  @Option(names = "--ignore-location", hidden = true, arity = "1")
  private boolean ignoreLocation;

  AdoptCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws Exception {
    NodeSettings settings = settings();
    if (settings.me().role() != Role.DATA) {
      return notDone("%s is an arbiter and has no database".formatted(settings.me().name()));
    }
    if (new NodeClient(settings).ownStatus().isPresent()) {
      return notDone("the node of %s is running: stop it first".formatted(settings.me().name()));
    }
    AdoptionRequest request = request(settings);
    try {
      return undo ? undo(request, settings) : adopt(request, settings);
    } catch (PostgresException | IOException e) {
      return notDone(Failures.describe(e));
    }
  }

  private static AdoptionRequest request(NodeSettings settings) {
    try {
      return new AdoptionRequest(
          settings.me().name(), settings.postgres(), settings.founder().equals(settings.me()));
    } catch (IllegalArgumentException e) {
      throw new SettingsException(String.valueOf(e.getMessage()));
    }
  }

  private int undo(AdoptionRequest request, NodeSettings settings) throws Exception {
    Optional<String> obstacle = request.unmark();
    if (obstacle.isPresent()) {
      return notDone(obstacle.get());
    }
    say("The directory has been restored.");
    result(settings, false, List.of(), List.of(), Names.NONE);
    return ExitStatus.OK;
  }

  private int adopt(AdoptionRequest request, NodeSettings settings) throws Exception {
    List<String> obstacles = supervised && dryRun ? List.of() : ofSupervisors(settings);
    if (!obstacles.isEmpty()) {
      return reject(settings, obstacles, List.of());
    }
    if (request.needsRecovery() && !dryRun) {
      say("Recovering the backup to the target in its recovery settings.");
      request.recover();
    }
    AdoptionRequest.Assessment found = request.assess(!(dryRun && ignoreLocation));
    Names given = Names.NONE;
    if (found.obstacles().isEmpty() && found.server().isPresent() && stop && !dryRun) {
      if (!mayEmpty(found.unlogged())) {
        return notDone(NOT_CONFIRMED);
      }
      given = found.unlogged();
      say(
          "Stopping its PostgreSQL (process %d): clients are disconnected."
              .formatted(found.server().getAsLong()));
      request.stop();
      found = request.assess();
    }
    say(found.title());
    found.remarks().forEach(remark -> say("  " + remark));
    if (!found.obstacles().isEmpty()) {
      return reject(settings, found.obstacles(), found.remarks());
    }
    if (found.server().isPresent() && !(dryRun && stop)) {
      return notDone(
          "its PostgreSQL is running (process %d): stop it, or repeat this command with --stop"
              .formatted(found.server().getAsLong()));
    }
    found
        .server()
        .ifPresent(
            process -> say("  its PostgreSQL (process %d) would be stopped".formatted(process)));
    if (!given.equals(found.unlogged()) && !mayEmpty(found.unlogged())) {
      return notDone(NOT_CONFIRMED);
    }
    if (dryRun) {
      say("It can be adopted; nothing was changed.");
      List<String> remarks = new ArrayList<>(found.remarks());
      if (!found.unlogged().isEmpty()) {
        remarks.add(unloggedRemark(found.unlogged()));
      }
      result(settings, false, List.of(), remarks, found.unlogged());
      return ExitStatus.OK;
    }
    request.mark();
    say(
        ("The database is marked for adoption. The node of %s adopts it %s. To cancel the"
                + " adoption before clients can write, run regent adopt --undo.")
            .formatted(
                settings.me().name(),
                settings.founder().equals(settings.me())
                    ? "when it starts, and creates the cluster with it"
                    : "when it starts, instead of cloning the primary, if it matches the"
                        + " primary's timeline history"));
    result(settings, true, List.of(), found.remarks(), found.unlogged());
    return ExitStatus.OK;
  }

  private static List<String> ofSupervisors(NodeSettings settings) {
    Supervisor.Database database =
        new Supervisor.Database(
            List.of(settings.postgres().dataDirectory()),
            Set.of(),
            Optional.of(settings.postgres().port()));
    return SupervisorSearch.ofThisMachine().stream()
        .filter(Supervisor::isActive)
        .filter(other -> other.subject(database) == Supervisor.Subject.THIS_DATABASE)
        .map(Supervisor::conflict)
        .toList();
  }

  private int reject(NodeSettings settings, List<String> obstacles, List<String> remarks) {
    result(settings, false, obstacles, remarks, Names.NONE);
    return notDone(
        "the directory cannot be adopted as it is, and nothing was changed:\n  "
            + String.join("\n  ", obstacles));
  }

  private void result(
      NodeSettings settings,
      boolean marked,
      List<String> obstacles,
      List<String> remarks,
      Names unlogged) {
    printJson(
        new Output(settings.me().name().name(), marked, obstacles, remarks, !unlogged.isEmpty()));
  }

  /** Asks the operator to confirm that these UNLOGGED tables may be emptied. */
  private boolean mayEmpty(Names unlogged) {
    if (unlogged.isEmpty()) {
      return true;
    }
    if (dryRun || emptyUnlogged) {
      say("  " + unloggedRemark(unlogged));
      return true;
    }
    return Confirmation.ask(spec, EMPTIED + unlogged + ". Type yes if you do not need their rows:")
        .equals("yes");
  }

  private static String unloggedRemark(Names unlogged) {
    return "%s%s [%s]".formatted(EMPTIED, unlogged, ProblemCode.UNLOGGED_TABLES);
  }

  /** The output of {@code --json}. */
  record Output(
      String member,
      boolean marked,
      List<String> obstacles,
      List<String> remarks,
      boolean emptiesUnlogged) {}
}
