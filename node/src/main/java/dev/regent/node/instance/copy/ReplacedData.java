package dev.regent.node.instance.copy;

import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.KeptCopies;
import dev.regent.node.postgres.sql.Checkpoints;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the directories that clones have replaced with the running server's, before any of them
 * may be deleted (S16). The standby streams meanwhile, so the comparison delays no redundancy.
 *
 * @param primary returns the server that this one follows; empty if there is none
 */
public record ReplacedData(
    DataFolder folder, Sessions sessions, Supplier<Optional<Upstream>> primary) {
  private static final Logger LOG = LoggerFactory.getLogger(ReplacedData.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** How long to wait until this standby has replayed the primary's checkpoint. */
  private static final Duration REPLAY_TIMEOUT = Duration.ofMinutes(5);

  private static final Pattern RELATION =
      Pattern.compile("(?:global|(?:base|pg_tblspc/(\\d+)/[^/]+)/(\\d+))/(\\d+)");

  private static final String DEFAULT_TABLESPACE = "1663";
  private static final String GLOBAL_TABLESPACE = "1664";

  /**
   * Compares each directory that waits for it, and records the result. A failure is thrown only
   * after the other directories have had their turn.
   */
  public void compare(Attempt attempt) throws Exception {
    Exception failure = null;
    for (KeptCopies.Uncompared each : folder.side.kept.uncompared()) {
      try {
        compare(each, attempt);
      } catch (SQLException | IOException | RuntimeException e) {
        attempt.requireWanted();
        failure = e;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  private void compare(KeptCopies.Uncompared each, Attempt attempt) throws Exception {
    CopiedPages.Notes notes = CopiedPages.Notes.read(each.notes());
    Optional<String> damaged = Optional.empty();
    try (Session session = sessions.open(TIMEOUT);
        RunningServer server = new RunningServer(session, attempt)) {
      if (mayBeSameDatabase(each.data())
          && session.text("show block_size").equals(Integer.toString(PageChecksums.PAGE))) {
        damaged = new CloneComparison(each.data(), folder.data, notes, server).damagedFile(attempt);
      }
    }
    attempt.requireWanted(); // The data directory may have been replaced meanwhile.
    folder.side.kept.compared(each, damaged.map(file -> SourceDamage.doubt(file, notes.source())));
  }

  /** After a restore or an upgrade, files of the same name have other pages. */
  private boolean mayBeSameDatabase(Path old) throws InterruptedException {
    String own = ControlFile.of(folder.data).systemId();
    try {
      return ControlFile.of(old).systemId().equals(own);
    } catch (PostgresException missingOrDamaged) {
      return true;
    }
  }

  private final class RunningServer implements CloneComparison.Server, AutoCloseable {
    private final Session session;
    private final Attempt attempt;
    private final long pagesInAFile;
    private String database = "";
    private @Nullable Session inDatabase;

    RunningServer(Session session, Attempt attempt) throws SQLException {
      this.session = session;
      this.attempt = attempt;
      pagesInAFile =
          Long.parseLong(session.text("select blocks_per_segment from pg_control_init()"));
    }

    @Override
    public Lsn walEnd() throws SQLException {
      return session.lsn(
          "select case when pg_is_in_recovery() then pg_last_wal_replay_lsn()"
              + " else pg_current_wal_insert_lsn() end");
    }

    @Override
    public long pagesInAFile() {
      return pagesInAFile;
    }

    @Override
    public boolean hasRelation(String file) throws SQLException {
      Matcher path = RELATION.matcher(file);
      if (!path.matches()) {
        return false;
      }
      String exists = "select pg_filenode_relation(%s, %s) is not null";
      if (path.group(2) == null) {
        return session.isTrue(exists.formatted(GLOBAL_TABLESPACE, path.group(3)));
      }
      String tablespace = Objects.requireNonNullElse(path.group(1), DEFAULT_TABLESPACE);
      // A database that is being dropped has the connection limit -2.
      List<List<String>> rows =
          session.rows(
              "select datname, dattablespace, datallowconn from pg_database where datconnlimit <> -2"
                  + " and oid = "
                  + path.group(2));
      if (rows.isEmpty()) {
        return false;
      }
      List<String> row = rows.getFirst();
      if (Files.notExists(folder.data.resolve(file).resolveSibling(""))) {
        return row.get(1).equals(tablespace);
      }
      return row.get(2).equals("t")
          && in(row.get(0)).isTrue(exists.formatted(tablespace, path.group(3)));
    }

    private Session in(String name) throws SQLException {
      if (inDatabase == null || !database.equals(name)) {
        close();
        inDatabase = sessions.open(name, TIMEOUT);
        database = name;
      }
      return inDatabase;
    }

    /** A standby can make a restartpoint only at a checkpoint of its primary. */
    @Override
    public void checkpoint() throws InterruptedException {
      close(); // An idle session would delay the replay of DROP DATABASE.
      try {
        Optional<Upstream> upstream = primary.get();
        if (upstream.isPresent()) {
          new Checkpoints(sessions).runOn(upstream.get());
          Lsn end = sessions.position(upstream.get(), TIMEOUT).lsn();
          String replayed =
              "select coalesce(pg_last_wal_replay_lsn() >= '%s', true)".formatted(end);
          Deadline.after(REPLAY_TIMEOUT)
              .await(POLL_INTERVAL, () -> !attempt.isWanted() || session.isTrue(replayed));
        }
        new Checkpoints(sessions).run();
      } catch (SQLException | IOException e) {
        // Without the checkpoint, the old directory is at worst kept without need.
        LOG.debug("no checkpoint before a suspect file is examined again", e);
      }
    }

    @Override
    public void close() {
      if (inDatabase != null) {
        inDatabase.close();
        inDatabase = null;
      }
    }
  }
}
