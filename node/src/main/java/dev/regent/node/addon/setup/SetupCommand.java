package dev.regent.node.addon.setup;

import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.task.AddMember;
import dev.regent.node.addon.setup.task.CopyPasswords;
import dev.regent.node.addon.setup.task.CreateCluster;
import dev.regent.node.addon.setup.task.FromPatroni;
import dev.regent.node.addon.setup.task.Join;
import dev.regent.node.addon.setup.task.ToPatroni;
import dev.regent.node.addon.setup.task.Undo;
import dev.regent.node.api.AddOn;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.disk.Ownership;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.SettingsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Parses the options of {@code regent setup}, and runs the task that they select. */
@Command(
    name = "setup",
    description = {
      "Makes this machine a member of a cluster. Run it as root.",
      "Without --join, run it on the first machine: it creates a bundle for each"
          + " member, with memory settings that fit this machine, and changes nothing else."
          + " Without any options it prompts for the members.",
      "Then run it with --join on every machine. It checks the machine and its"
          + " connections to and from the running members, and starts the member that"
          + " the bundle describes. Do this last on the machine that created the"
          + " bundles, because the cluster starts when that machine joins."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "If you repeat a request that has succeeded, the command prints \"" + Host.UNCHANGED + "\"",
      "Exit status: 0 done, 1 failed, 2 wrong usage."
    })
final class SetupCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--data",
      paramLabel = "NAME=HOST",
      description = "A data member. Repeat the option for each one, starting with this machine.")
  private List<String> data = List.of();

  @Option(
      names = "--arbiter",
      paramLabel = "NAME=HOST",
      description = "An arbiter, which only votes. Repeat the option for each one.")
  private List<String> arbiters = List.of();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description =
          "The cluster's name, needed if the network has several clusters. Default: regent, or"
              + " Patroni's scope")
  private @Nullable String cluster;

  @Option(
      names = "--ports",
      paramLabel = "PORT,PORT,PORT,PORT",
      description =
          "The ports for the member protocol, gossip, HTTP and PostgreSQL, needed if"
              + " these machines also run another cluster. Default: 7355,7356,7626,5432")
  private @Nullable String ports;

  @Option(
      names = "--backup",
      paramLabel = "REPOSITORY",
      description =
          "Enable backups to /DIRECTORY (shared by the data members), ARBITER:/DIRECTORY or"
              + " s3://BUCKET/PATH?endpoint=HOST:PORT&region=REGION. For S3, export"
              + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.")
  private String repository = "";

  @Option(
      names = "--lease",
      paramLabel = "DURATION",
      description =
          "A fixed timing.lease, such as 5s: how long the primary may be paused without a failover."
              + " Default: 900ms, and up to 5s under load")
  private String lease = "";

  @Option(
      names = "--manual-failover",
      description =
          "Replace a failed primary only on command, until you set failover to automatic.")
  private boolean manualFailover;

  @Option(
      names = "--from-patroni",
      description =
          "Create the bundles for the Patroni cluster whose leader is this machine, and print the"
              + " steps of the migration. Without --data, Patroni's members are the data members.")
  private boolean fromPatroni;

  @Option(
      names = "--dry-run",
      description = "With --from-patroni: only print the equivalent settings and the obstacles.")
  private boolean dryRun;

  @Option(
      names = "--to-patroni",
      description =
          "Hand this machine back to Patroni, during or after a migration. Run it on the arbiter,"
              + " then on the primary, and then on the standbys.")
  private boolean toPatroni;

  @Option(
      names = "--join",
      paramLabel = "BUNDLE",
      description =
          "Set up this machine as the member that BUNDLE describes. If BUNDLE is"
              + " pooler.bundle, set up regent proxy for the applications on this machine"
              + " instead, and regent pooler if PgBouncer is installed.")
  private @Nullable Path bundle;

  @Option(
      names = "--empty-unlogged",
      description =
          "With --join: adopt the existing database even if it has UNLOGGED tables,"
              + " which lose their rows.")
  private boolean emptyUnlogged;

  @Option(
      names = "--accept-changes",
      description =
          "Adopt or return the database even if that locks out some of its clients, or changes"
              + " its settings or its path. Without this option, the command lists those changes and stops.")
  private boolean acceptChanges;

  @Option(
      names = "--add",
      paramLabel = "NAME=HOST",
      description =
          "Add a member and create its bundle. Run this on the machine where the"
              + " first bundles were created.")
  private @Nullable String added;

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      description = "With --add: data or arbiter. Default: data")
  private String role = ListedMember.DATA;

  @Option(
      names = "--undo",
      description =
          "Stop running this machine as a member, and hand PostgreSQL back to its own service.")
  private boolean undo;

  @Option(
      names = "--passwords",
      description =
          "Apply the passwords in this machine's secrets directory, and copy them to the other data"
              + " members with ssh. Run this on the primary.")
  private boolean passwords;

  /** The primary passes this option over ssh. */
  @Option(names = CopyPasswords.RECEIVE, hidden = true)
  private boolean receivePasswords;

  @Option(
      names = "--protect-data",
      description =
          "Hide this member's data directory from Debian's cluster tools again, after another"
              + " program has changed /etc/postgresql. Also keep Patroni, repmgr and"
              + " pg_auto_failover from starting on its database.")
  private boolean protectData;

  /** The package passes this option when it is replaced with a version before 0.4.0. */
  @Option(names = "--unprotect-data", hidden = true)
  private boolean unprotectData;

  private final List<AddOn> addOns;

  SetupCommand(List<AddOn> addOns) {
    this.addOns = addOns;
  }

  @Override
  public Integer call() {
    if (Stream.of(bundle != null, added != null, undo, passwords, fromPatroni, toPatroni)
            .filter(given -> given)
            .count()
        > 1) {
      throw new ParameterException(
          spec.commandLine(),
          "use only one of --join, --add, --passwords, --undo, --from-patroni and --to-patroni");
    }
    if (dryRun && !fromPatroni) {
      throw new ParameterException(spec.commandLine(), "--dry-run requires --from-patroni");
    }
    try {
      if (Ownership.ofProcess() != Ownership.ROOT) {
        throw new SetupException("this command must be run as root");
      }
      run(Host.local(addOns, line -> CommandOutput.line(spec, line)));
      return ExitStatus.OK;
    } catch (SetupException | SettingsException | IOException e) {
      CommandOutput.error(spec, "regent setup: " + Failures.describe(e));
      return ExitStatus.NOT_DONE;
    }
  }

  private void run(Host host) throws IOException {
    Ports chosen = ports == null ? Ports.DEFAULT : Ports.parse(ports);
    if (undo) {
      new ToPatroni(host, true).undo(chosen);
    } else if (toPatroni) {
      new ToPatroni(host, acceptChanges).run(chosen);
    } else if (protectData) {
      new Undo(host).protectData();
    } else if (unprotectData) {
      new Undo(host).unprotectData();
    } else if (passwords) {
      new CopyPasswords(host).send();
    } else if (receivePasswords) {
      new CopyPasswords(host).receive(System.in);
    } else if (bundle != null) {
      new Join(host, emptyUnlogged, acceptChanges).run(bundle.toAbsolutePath());
    } else if (added != null) {
      new AddMember(host).run(ListedMember.parse(role, added));
    } else {
      create(host, chosen);
    }
  }

  private void create(Host host, Ports chosen) throws IOException {
    List<ListedMember> members =
        Stream.concat(
                data.stream().map(each -> ListedMember.parse(ListedMember.DATA, each)),
                arbiters.stream().map(each -> ListedMember.parse(ListedMember.ARBITER, each)))
            .toList();
    CreateCluster create =
        new CreateCluster(
            host, cluster == null ? "regent" : cluster, chosen, repository, lease, manualFailover);
    if (fromPatroni) {
      new FromPatroni(create, cluster != null).run(members, acceptChanges, dryRun);
    } else {
      create.run(members, acceptChanges);
    }
  }
}
