package dev.regent.node.addon.backup.command;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.repository.BackupException;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.Catalog;
import dev.regent.node.addon.backup.repository.Formats;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.RestorePlan;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.disk.Ownership;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/** A command that uses the backup repository from a data member. */
abstract class RepositoryCommand extends ResultCommand {
  RepositoryCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  /** Reads the settings, and fails if this member or user cannot run pgBackRest. */
  BackupSettings backupSettings() throws IOException {
    BackupSettings settings = BackupSection.read(configuration.get());
    Member me = settings.node().me();
    if (me.role() != Member.Role.DATA) {
      throw new BackupException(
          "%s is an arbiter: run this command on a member that has a database"
              .formatted(me.name()));
    }
    if (Ownership.ofProcess() == Ownership.ROOT) {
      // Files that root creates would be unreadable for the node, and archiving would fail.
      throw new BackupException("run this command as the user that runs the node, not as root");
    }
    return settings;
  }

  Repository repository() throws IOException {
    return Repository.of(backupSettings());
  }

  /** Prints progress on standard error, so that standard output has only the result. */
  void progress(String sentence) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(sentence);
    err.flush();
  }

  /**
   * Plans a restore. If the archive does not reach the target time yet, this method first makes the
   * primary archive its newest WAL.
   */
  RestorePlan plan(Repository repository, Instant time) throws IOException, InterruptedException {
    Instant now = Instant.now();
    if (time.isAfter(now)) {
      throw new BackupException(
          "%s is in the future: the time is now %s"
              .formatted(Formats.time(time), Formats.time(now)));
    }
    Catalog catalog = repository.catalog();
    List<Catalog.Range> ranges = catalog.ranges();
    if (!catalog.backups().isEmpty()
        && (ranges.isEmpty() || time.isAfter(ranges.getLast().until()))
        && archiveNow(repository)) {
      catalog = repository.catalog();
    }
    return catalog.plan(time);
  }

  /**
   * Makes the primary archive its newest WAL. If that fails, prints the reason and returns false.
   */
  boolean archiveNow(Repository repository) throws IOException, InterruptedException {
    try {
      LiveCluster cluster = LiveCluster.of(repository);
      progress("Archiving the primary's newest WAL.");
      cluster.archiveNow();
      return true;
    } catch (BackupException e) {
      progress("The newest WAL may be missing from the archive: " + e.getMessage());
      return false;
    }
  }
}
