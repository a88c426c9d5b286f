package dev.regent.node.addon.backup.command;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.catalog.RestorePlan;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.restore.Dump;
import dev.regent.node.addon.backup.restore.Restored;
import dev.regent.node.addon.backup.restore.RunningRestores;
import dev.regent.node.cli.command.ExitStatus;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Restores data as of an earlier time. */
@Command(
    name = "restore",
    description = {
      "Restores data as of an earlier time (point-in-time recovery).",
      "With only a target, such as --time or --lsn, it restores the whole cluster: it restores a backup next to the live data, shows the last commit, and switches to the restored data after you confirm.",
      "Regent chooses the backup, the timeline and the PostgreSQL version. The restore reaches its target or fails, and it never deletes a backup. regent backup list shows the times that can be restored, and regent backup find shows the moment before a mistake."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on a member that has a database, preferably a standby. It needs disk"
          + " space for a copy of the database.",
      "Exit status: 0 restored, 1 failed."
    })
public final class RestoreCommand extends RepositoryCommand {
  @Mixin private RestoreTarget target = new RestoreTarget();

  @Option(
      names = "--ignore-database",
      paramLabel = "DATABASE",
      description =
          "Switch the cluster even if this database does not accept connections in the restored"
              + " data. The option can be repeated.")
  private Set<String> ignoredDatabases = new HashSet<>();

  @Option(
      names = "--database",
      paramLabel = "DATABASE",
      description = "Write a dump of this database to standard output. The cluster is not changed.")
  private @Nullable String database;

  @Option(
      names = "--table",
      paramLabel = "TABLE",
      description =
          "With --database, dump only this table and its partitions. The option can be repeated,"
              + " and accepts the patterns of pg_dump.")
  private List<String> tables = new ArrayList<>();

  @Option(
      names = "--keep",
      description =
          "Leave a read-only PostgreSQL server running on this member. The cluster is not changed.")
  private boolean keep;

  @Option(
      names = "--remove",
      description =
          "Stop and delete the copy that --keep made for --time, or else all such copies.")
  private boolean remove;

  @Option(
      names = "--undo",
      description = "Return to the data from before the restore of the whole cluster.")
  private boolean undo;

  @Option(
      names = "--off",
      paramLabel = "NAME",
      split = ",",
      description =
          "With --undo, if the primary is lost: a comma-separated list of all members that do not"
              + " answer. By listing them, you confirm that they are powered off.")
  private Set<String> off = new HashSet<>();

  @Option(
      names = "--finish",
      description = "Delete the data from before the restore. After that you cannot undo it.")
  private boolean finish;

  @Option(
      names = "--cancel",
      description = "Delete a restored database to which the cluster has not switched.")
  private boolean cancel;

  @Option(names = "--yes", description = "Switch the cluster, or undo the restore, without asking.")
  private boolean yes;

  public RestoreCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws Exception {
    require(tables.isEmpty() || database != null, "--table requires --database");
    require(off.isEmpty() || undo, "--off requires --undo");
    long modes =
        Stream.of(database != null, keep, remove, undo, finish, cancel)
            .filter(given -> given)
            .count();
    require(
        modes <= 1, "use only one of --database, --keep, --remove, --undo, --finish and --cancel");
    require(target.count() <= 1, "use only one of " + RestoreTarget.OPTIONS);
    require(
        ignoredDatabases.isEmpty() || modes == 0,
        "--ignore-database applies only to a restore of the whole cluster");
    if (undo || finish || cancel) {
      require(
          target.count() == 0,
          "--undo, --finish and --cancel cannot be used with a target, such as --time");
      WholeCluster cluster = new WholeCluster(this, spec, json, yes);
      return undo ? cluster.undo(off) : finish ? cluster.finish() : cluster.cancel();
    }
    if (remove) {
      require(
          target.count() == 0 || target.isTime(),
          "--remove accepts only the --time that --keep has printed");
      return remove();
    }
    require(target.count() == 1, RestoreTarget.OPTIONS + " is required");
    if (database != null) {
      return dump(new Dump(database, tables));
    }
    if (keep) {
      return keep(target.parse());
    }
    return new WholeCluster(this, spec, json, yes).restore(target, ignoredDatabases);
  }

  private int dump(Dump dump) throws Exception {
    var unused = target.parse();
    require(!json, "--json cannot be used with --database, because the output is the dump");
    Repository repository = repository();
    // System.out would hide a write error, such as a full disk.
    FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    Restored restored = dump.write(repository, target.plan(this, repository), out, this::progress);
    progress(restored.summary());
    return ExitStatus.OK;
  }

  private int keep(Optional<Instant> wanted) throws Exception {
    Repository repository = repository();
    RunningRestores copies = new RunningRestores(repository.settings());
    RestorePlan planned = wanted.isPresent() ? null : target.plan(this, repository);
    Instant time = planned == null ? wanted.orElseThrow() : planned.time();
    RunningRestores.Connection copy =
        copies.keep(
            repository,
            time,
            () -> planned == null ? plan(repository, wanted) : planned,
            this::progress);
    printJson(
        new Kept(
            time.toString(),
            copies.directory(time).toString(),
            copy.socketDirectory().toString(),
            copy.user()));
    say("A read-only PostgreSQL as of %s is running on this member.".formatted(Formats.time(time)));
    say(
        "Connect as the operating system user %s:\n  %s -h %s -U %s DATABASE"
            .formatted(
                System.getProperty("user.name"),
                BackupSettings.quoted(copy.binaries().resolve("psql").toString()),
                BackupSettings.quoted(copy.socketDirectory().toString()),
                copy.user()));
    say("Remove it with:\n  regent restore --time '%s' --remove".formatted(Formats.time(time)));
    return ExitStatus.OK;
  }

  private int remove() throws Exception {
    RunningRestores copies = new RunningRestores(backupSettings());
    List<Path> chosen = new ArrayList<>(copies.all());
    target.parse().ifPresent(it -> chosen.retainAll(List.of(copies.directory(it))));

    for (Path copy : chosen) {
      copies.remove(copy);

      say("Removed " + copy + ".");
    }
    printJson(new Removed(chosen.stream().map(Path::toString).toList()));
    return chosen.isEmpty()
        ? notDone(
            "this member has no matching database from --keep: run the command where you used --keep")
        : ExitStatus.OK;
  }

  private void require(boolean condition, String mistake) {
    if (!condition) {
      throw usageError(mistake);
    }
  }

  /** The output of {@code --json}. */
  record Kept(String time, String directory, String host, String user) {}

  /** The output of {@code --json}. */
  record Removed(List<String> removed) {}
}
