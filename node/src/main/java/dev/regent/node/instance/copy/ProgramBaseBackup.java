package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.instance.catalog.DamagedFiles;
import dev.regent.node.instance.wal.WalCopy;
import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a base backup with {@code pg_basebackup}. It is used if the PostgreSQL binaries include
 * that program.
 */
public final class ProgramBaseBackup implements BaseBackup {
  public static final String PROGRAM = "pg_basebackup";

  private static final Logger LOG = LoggerFactory.getLogger(ProgramBaseBackup.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Practically no timeout: {@link CloneProgress} cancels a copy that makes no progress. */
  private static final Duration PROGRAM_TIMEOUT = Duration.ofDays(365);

  private final Commands commands;
  private final Conninfo conninfo;
  private final Sessions sessions;
  private final Reservation reservation;
  private final int megabytesPerSecond;

  /** The source's major version. */
  private volatile int major;

  /**
   * Creates the object without starting a backup.
   *
   * @param versions provides {@code pg_basebackup} of the source's major version, which may be
   *     newer than the version of the local data directory
   * @param megabytesPerSecond the limit for the transfer rate; 0 for no limit
   */
  public ProgramBaseBackup(
      InstalledVersions versions,
      Conninfo conninfo,
      Sessions sessions,
      Reservation reservation,
      int megabytesPerSecond) {
    this.megabytesPerSecond = megabytesPerSecond;
    this.sessions = sessions;
    this.commands = versions.commands(() -> major);
    this.conninfo = conninfo;
    this.reservation = reservation;
  }

  @Override
  public void fetch(Upstream source, Place to, String name, BooleanSupplier wanted)
      throws SQLException, IOException, InterruptedException {
    if (!wanted.getAsBoolean()) {
      throw new PostgresException("cancelled before it began");
    }
    try (Session session = sessions.forCloneChecks(source, name, TIMEOUT)) {
      major = session.majorVersion();
    }
    List<String> command =
        new ArrayList<>(
            List.of(
                PROGRAM,
                "--dbname=" + conninfo.of(source, name),
                "--pgdata=" + to.side(),
                "--label=" + name,
                "--wal-method=stream",
                "--checkpoint=fast",
                "--no-clean", // The next attempt can continue with the copied files.
                "--no-password"));
    // Unlike a temporary slot, this member's own slot also keeps the WAL that the new standby will
    // stream later.
    command.add(reservation.on(source).map(slot -> "--slot=" + slot).orElse("--no-slot"));
    if (megabytesPerSecond > 0) {
      command.add("--max-rate=%dM".formatted(megabytesPerSecond));
    }
    to.wal().ifPresent(wal -> command.add("--waldir=" + wal));
    to.tablespaces()
        .forEach(
            (there, here) ->
                command.add("--tablespace-mapping=%s=%s".formatted(escaped(there), escaped(here))));
    try {
      commands.run(PROGRAM_TIMEOUT, command);
    } catch (PostgresException e) {
      List<String> damaged = DamagedFiles.in(ProgramFailedException.outputOf(e));
      if (damaged.isEmpty()) {
        throw e;
      }
      LOG.warn(SqlBaseBackup.DAMAGED, source.member(), damaged);
      complete(source, to, name);
      new DamagedFiles(to.side()).note(damaged, source.member());
    }
  }

  /**
   * Fetches the remaining WAL for a backup that contains damaged pages. When {@code pg_basebackup}
   * finds such pages, it still copies all files, but exits before it has fetched the last WAL.
   * Regent uses the backup anyway, because a standby is especially important when the primary is
   * damaged.
   */
  private void complete(Upstream source, Place to, String name)
      throws SQLException, IOException, InterruptedException {
    try (Session session = sessions.rewind(source, name, TIMEOUT)) {
      RemoteFiles remote = new RemoteFiles(session);
      Path wal = to.side().resolve("pg_wal");
      WalCopy.resume(session, remote, wal, ControlFile.of(to.side()).segmentSize()).copyAvailable();
      WalCopy.histories(remote, wal);
    }
    for (Path each : to.folders()) {
      Durable.syncTree(each);
    }
  }

  @Override
  public long done(Place to) throws IOException {
    long size = 0;
    for (Path folder : to.folders()) {
      size += Durable.sizeOf(folder);
    }
    return size;
  }

  private static String escaped(Path path) {
    return path.toString().replace("=", "\\=");
  }

  @Override
  public void cancel() {
    commands.cancel();
  }
}
