package dev.regent.node.addon.backup.command;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.PgBackRest;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.disk.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Takes a backup from this member. */
@Command(
    name = "backup",
    description = {
      "Takes a backup now, or lists and tests the existing backups.",
      "The files are read on this member, so run it on a standby to spare the primary. If the"
          + " repository is the second one or on an arbiter, they are always read on the primary. Backups"
          + " outside the recovery window (regent.backup.retention) are deleted afterwards,"
          + " unless the last restore test failed."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on a member that has a database. It requires regent.backup.repository.",
      "Exit status: 0 the backup is complete, 1 it failed."
    })
public final class BackupCommand extends RepositoryCommand {

  private enum Type {
    FULL,
    DIFF,
    INCR
  }

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description =
          "full (the default), diff (the changes since the last full backup) or incr (the changes"
              + " since the last backup).")
  private Type type = Type.FULL;

  private BackupCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  /** Returns the command with its subcommands. */
  public static CommandLine withSubcommands(Supplier<Config> configuration) {
    return new CommandLine(new BackupCommand(configuration))
        .addSubcommand(new ListCommand(configuration))
        .addSubcommand(new FindCommand(configuration))
        .addSubcommand(new VerifyCommand(configuration))
        .addSubcommand(new InitCommand(configuration))
        .setCaseInsensitiveEnumValuesAllowed(true);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Repository repository = repository();
    requireOwn(repository);
    if (!repository.stanza().exists()) {
      return notDone(
          ("the repository %s has no stanza: run regent reload if you have just set it, and"
                  + " see regent status")
              .formatted(repository));
    }
    Backup backup = backUp(repository);
    printJson(BackupOutput.of(backup));
    say(
        "Backup %s is complete: %s, stored as %s, in %s."
            .formatted(
                backup.label(),
                Bytes.format(backup.bytes()),
                Bytes.format(backup.storedBytes()),
                Formats.duration(Duration.between(backup.start(), backup.stop()))));
    if (backup.hasPageErrors()) {
      progress("Some pages have wrong checksums: see regent explain BACKUP_VERIFICATION_FAILED.");
    }
    try {
      writer(repository).expire(this::progress);
    } catch (BackupException e) {
      return notDone(
          "the backup is complete, but older backups cannot be deleted: " + e.getMessage());
    }
    return ExitStatus.OK;
  }

  private Backup backUp(Repository repository) throws IOException, InterruptedException {
    String kind = type.name().toLowerCase(Locale.ROOT);
    LiveCluster cluster = LiveCluster.of(repository);
    progress("Backing up %s to %s.".formatted(cluster.source(), repository));
    return PgBackRest.whenUnlocked(
        () -> progress("Waiting for another backup to finish."),
        () -> cluster.backUp(kind, this::progress));
  }
}
