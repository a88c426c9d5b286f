package dev.regent.node.addon.upgrade.after;

import dev.regent.node.api.ServerContext;
import dev.regent.node.disk.Mark;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * The marker file of a data directory from before an upgrade or a restore. Promoting such a
 * directory is a rollback, which must stop logical replication.
 *
 * <p>The first line is the directory's copy id. A standby that is cloned from the directory gets
 * another id, so it ignores the file. The second line is the lowest timeline that can begin after
 * the rollback.
 */
public final class RollbackMark {
  private static final String NAME = "regent.rolled-back";

  private final MemberId me;
  private final Path data;
  private final PersistentSession session;

  /** The end of the primary's WAL when this standby first streamed from it after the rollback. */
  private Optional<Lsn> awaited = Optional.empty();

  public RollbackMark(MemberId me, ServerContext server) {
    this.me = me;
    this.data = server.folder().data;
    this.session = server.maintenanceSession();
  }

  /** Marks the kept directory. Call this before a rollback moves it back into place. */
  public void setIn(Path former) throws IOException {
    Optional<Copy> copy = new CopyFile(me, former).read();
    if (copy.isPresent()) {
      write(former, copy.get());
    }
  }

  /**
   * Marks the data directory if an upgrade or a restore has replaced its database system. A standby
   * can be promoted with that directory until it has cloned the new system.
   */
  public synchronized void setIfReplaced(ClusterState state)
      throws IOException, InterruptedException {
    if (state.formerSystem().isEmpty()) {
      return;
    }
    // The id is read first, so that the file is void if a clone replaces the directory meanwhile.
    Optional<Copy> copy = new CopyFile(me, data).read();
    if (copy.isPresent() && belongsTo(state.formerSystem().map(DatabaseSystem::id)) && !isSet()) {
      write(data, copy.get());
    }
  }

  /**
   * Removes the mark from a standby that has received the WAL with which another member completed
   * the rollback. Otherwise a later failover would stop logical replication a second time. Call
   * this regularly, and always from the same thread.
   */
  public void clearIfCompletedElsewhere(ClusterState state)
      throws IOException, SQLException, InterruptedException {
    List<String> lines = lines();
    if (lines.isEmpty() || !belongsTo(state.systemId())) {
      awaited = Optional.empty();
      return;
    }
    // A promotion enters the cluster state only after it has stopped logical replication.
    String query =
        """
        select flushed_lsn, latest_end_lsn from pg_stat_wal_receiver
          where status = 'streaming' and received_tli between %d and %d
            and flushed_lsn is not null and latest_end_lsn is not null"""
            .formatted(Integer.parseInt(lines.getLast()), state.timeline());
    for (List<String> row : session.ask(query, Session.Reader::texts)) {
      if (awaited.isEmpty()) {
        awaited = Optional.of(Lsn.parse(row.getLast()));
      } else if (!awaited.get().isAfter(Lsn.parse(row.getFirst()))) {
        clear();
      }
    }
  }

  /** Whether the data directory is marked. */
  public boolean isSet() throws IOException {
    return !lines().isEmpty();
  }

  void clear() throws IOException {
    new Mark(data, NAME).remove();
  }

  private static void write(Path directory, Copy copy) throws IOException {
    int timeline = new Timelines(directory).next(1);
    new Mark(directory, NAME).set("%s\n%d\n".formatted(copy, timeline));
  }

  /** Returns the file's lines; empty if the file is missing or belongs to another directory. */
  private List<String> lines() throws IOException {
    // Unlike Mark.text, this fails if the file's existence is unknown.
    Path file = data.resolve(NAME);
    List<String> lines = Files.notExists(file) ? List.of() : Files.readAllLines(file);
    boolean isOwn =
        lines.size() == 2
            && new CopyFile(me, data)
                .read()
                .map(Copy::toString)
                .equals(Optional.of(lines.getFirst()));
    return isOwn ? lines : List.of();
  }

  private boolean belongsTo(Optional<String> systemId) throws InterruptedException {
    return systemId.isPresent() && ControlFile.belongsTo(data, systemId.get());
  }
}
