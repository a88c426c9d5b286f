package dev.regent.node.cli;

import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The list of commands in {@code regent --help}: one line for each, grouped by task. */
final class CommandList {
  static final String TEXT =
      """
       Monitor
        status               Shows the primary, whether commits are safe, and every member.
        watch                Shows the status as it changes.
        doctor               Checks every member for problems.
        explain              Explains a problem code, and how to fix the problem.
        history              Shows the merged history, with the cause of each failover.
        events               Shows the last changes on all members.
       Connect clients
        url                  Prints connection URLs that find the current primary.
        proxy                Runs a TCP proxy for the primary and a standby.
        pooler               Runs PgBouncer, and points it at the primary.
       Change the primary
        switchover           Promotes a standby without losing a commit.
        failover             Replaces a failed primary, if failover is set to manual.
        promote              Forces a promotion when a majority of the members is lost.
        pause                Pauses automatic failover.
        resume               Resumes automatic failover.
       Configure and upgrade
        config               Shows or changes a setting on every member.
        reload               Makes every member reload its configuration file.
        restart              Performs a rolling restart of PostgreSQL.
        passwords            Applies the passwords in the secrets directory.
        certificates         Creates the members' TLS certificates.
        upgrade              Upgrades PostgreSQL to a newer major version.
       Back up and restore
        backup               Takes, lists or tests backups.
        restore              Restores data as of an earlier time.
       Manage members
        setup                Makes this machine a member of a cluster.
        adopt                Adopts the existing database in the data directory.
        add                  Adds a member to a running cluster.
        remove               Removes a member from a running cluster.
        reinit               Replaces a standby's data directory with a new clone.
        move-data            Moves this member's data directory to another disk.
        readdress            Records the new addresses of members that have moved.
        node                 Runs this member's node and PostgreSQL.
        arbiter              Runs one arbiter for many clusters.
       Get help
        help                 Describes a command and its options.
        generate-completion  Prints a completion script for bash or zsh.
      """;

  private CommandList() {}

  static void addTo(CommandLine line) {
    line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> TEXT);
  }
}
