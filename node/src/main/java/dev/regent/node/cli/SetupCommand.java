package dev.regent.node.cli;

import dev.regent.node.cli.command.ExitStatus;
import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Declares the options of {@code regent setup} for help, shell completion and the man page. The
 * script {@code machines/src/setup} implements the command, because it manages packages and systemd
 * units.
 */
final class SetupCommand implements Callable<Integer> {
  private final CommandSpec spec = CommandSpec.wrapWithoutInspection(this);

  private SetupCommand() {}

  @Override
  public Integer call() {
    return ExitStatus.notDone(
        spec, "regent setup is available only in Regent's Debian package and container image");
  }

  static CommandSpec specification() {
    CommandSpec setup = new SetupCommand().spec;
    setup
        .name("setup")
        .mixinStandardHelpOptions(true)
        .usageMessage()
        .description(
            "Makes this machine a member of a cluster. Run it as root.",
            "Without --join, run it on the first machine: it creates a bundle for each"
                + " member, with memory settings that fit this machine, and changes nothing else."
                + " Without any options it prompts for the members.",
            "Then run it with --join on every machine. It checks the machine and its"
                + " connections to and from the running members, and starts the member that"
                + " the bundle describes. Do this last on the machine that created the"
                + " bundles, because the cluster starts when that machine joins.")
        .footer("", "Exit status: 0 done, 1 failed, 2 wrong usage.");
    return setup
        .addOption(
            option(
                "--data",
                "NAME=HOST",
                "A data member. Repeat the option for each one, starting with this machine."))
        .addOption(
            option(
                "--arbiter",
                "NAME=HOST",
                "An arbiter, which only votes. Repeat the option for each one."))
        .addOption(
            option(
                "--cluster",
                "NAME",
                "The cluster's name, needed if the network has several clusters. Default: regent"))
        .addOption(
            option(
                "--ports",
                "PORT,PORT,PORT,PORT",
                "The ports for the member protocol, gossip, HTTP and PostgreSQL, needed if"
                    + " these machines also run another cluster. Default: 7355,7356,7626,5432"))
        .addOption(
            option(
                "--backup",
                "REPOSITORY",
                "Enable backups to /DIRECTORY (shared by the data members), ARBITER:/DIRECTORY or"
                    + " s3://BUCKET/PATH?endpoint=HOST:PORT&region=REGION. For S3, export"
                    + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY."))
        .addOption(
            option(
                "--join",
                "BUNDLE",
                "Set up this machine as the member that BUNDLE describes. If BUNDLE is"
                    + " pooler.bundle, set up regent proxy for the applications on this machine"
                    + " instead, and regent pooler if PgBouncer is installed."))
        .addOption(
            flag(
                "--empty-unlogged",
                "With --join: adopt the existing database even if it has UNLOGGED tables,"
                    + " which lose their rows."))
        .addOption(
            option(
                "--add",
                "NAME=HOST",
                "Add a member and create its bundle. Run this on the machine where the"
                    + " first bundles were created."))
        .addOption(option("--role", "ROLE", "With --add: data or arbiter. Default: data"))
        .addOption(
            flag(
                "--undo",
                "Stop running this machine as a member, and hand PostgreSQL back to its"
                    + " own service."));
  }

  private static OptionSpec option(String name, String value, String description) {
    return OptionSpec.builder(name)
        .paramLabel(value)
        .type(String[].class)
        .description(description)
        .build();
  }

  private static OptionSpec flag(String name, String description) {
    return OptionSpec.builder(name).type(boolean.class).description(description).build();
  }
}
