package dev.regent.core.simulation.member;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.DataDirectory;
import dev.regent.core.simulation.model.Point;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.model.TableFiles;
import dev.regent.core.simulation.model.Timeline;
import dev.regent.core.values.Retention;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Makes the data directory: by {@code initdb}, by a rewind, or as a clone, under a new copy id. */
final class Directories {
  private static final double SAVE_FAILURES = 0.2;

  private final Node node;
  private final Scheduler scheduler;
  private final Server server;
  private long orders;

  /** It is deleted when the node restarts. */
  private @Nullable DataDirectory upgraded;

  Directories(Node node) {
    this.node = node;
    this.scheduler = node.environment().scheduler();
    this.server = node.member().server();
  }

  void cancel() {
    orders++;
  }

  void initialize() {
    node.later(
        scheduler.around(200 * Scheduler.MILLI),
        () -> {
          if (server.hasDirectory()) {
            node.tell(new Event.Failed(Operation.INITIALIZE, "there is a data directory"));
            return;
          }
          String system = server.toAdopt().orElseGet(this::system);
          made(new DataDirectory(copy(), system, new Point(Timeline.first(), 10)));
        });
  }

  /**
   * Rewinds the directory, which is unavailable meanwhile. Like pg_rewind, this compares timeline
   * numbers.
   */
  void rewindTo(MemberId primary, Retention retention) {
    long mine = orders;
    Server source = node.environment().server(primary);
    boolean refuses =
        preserve(retention, source) == Preserved.EVERYTHING
            || (server.hasDirectory() && server.directory().files().hasLostRows());
    node.later(
        scheduler.around(5 * Scheduler.MILLI),
        () -> {
          if (refuses || !reaches(source) || !server.hasDirectory()) {
            if (server.hasDirectory()) { // The directory was not modified.
              node.tell(new Event.DirectoryFound(server.directory().seen()));
            }
            fail(Operation.REWIND, refuses ? "its WAL cannot be saved" : "cannot reach " + primary);
            return;
          }
          int number = server.directory().written().timeline().number();
          TableFiles files = server.directory().files();
          node.member().rewinding(Optional.of(files));
          server.replaceDirectory(null);
          node.later(
              scheduler.around(100 * Scheduler.MILLI),
              () -> {
                boolean whole = !breaksOff(source, mine);
                if (!whole || source.directory().flushed().timeline().number() == number) {
                  fail(Operation.REWIND, "the rewind broke off");
                } else {
                  // A rewind copies only the blocks that have changed, so the tables keep their
                  // state.
                  DataDirectory rewound = copyOf(source, copy());
                  rewound.files().replaceBy(files);
                  node.member().rewinding(Optional.empty());
                  made(rewound);
                }
              });
        });
  }

  /** Saves the surplus WAL, which fails if it has been recycled, and often for other reasons. */
  private Preserved preserve(Retention retention, Server source) {
    if (!server.hasDirectory()) {
      return Preserved.NOTHING;
    }
    DataDirectory directory = server.directory();
    boolean wanted = !retention.history().isEmpty();
    boolean saved =
        wanted
            && source.hasDirectory()
            && directory.reachesBackTo(source.directory().written())
            && !scheduler.chance(SAVE_FAILURES);
    boolean asynchronous =
        node.environment().keeps(ShellClause.S16_THE_LEVEL_OF_THE_WAL_COUNTS)
            ? directory.wasAsynchronous()
            : node.member().rules().commits().asynchronous();
    boolean doubtful = wanted && (retention.doubt().isPresent() || asynchronous);
    Preserved preserved = saved ? Preserved.SURPLUS_WAL : Preserved.NOTHING;
    if (retention.scope() != Retention.Scope.WAL || (doubtful && !saved)) {
      preserved = Preserved.EVERYTHING;
    }
    node.environment().replacing(node, preserved);
    return preserved;
  }

  void cloneFrom(MemberId from, Retention retention) {
    long mine = orders;
    Server source = node.environment().server(from);
    preserve(retention, source);
    boolean wasBetter = isBetterThan(source);
    node.later(
        scheduler.around(5 * Scheduler.MILLI),
        () -> {
          if (!makeSpace()) {
            fail(Operation.CLONE, "there is no disk space");
            return;
          }
          if (!reaches(source)) {
            fail(Operation.CLONE, "cannot reach " + from);
            return;
          }
          if (server.hasDirectory() && !keepsCopiesApart()) {
            server.streamAs(copyOf(source, server.directory().copy()), source);
          }
          Life life = source.life();
          boolean recovery = source.isInRecovery();
          node.later(
              scheduler.around(node.environment().pace().copy() * Scheduler.MILLI),
              () ->
                  cloned(
                      source,
                      mine,
                      source.life() == life
                          && source.isInRecovery() == recovery
                          && source.hasDirectory()
                          && retention.accepts(source.directory().systemId()),
                      wasBetter));
        });
  }

  /**
   * A base backup fails if its session ends, or if its source is promoted or has another system.
   */
  private void cloned(Server source, long mine, boolean same, boolean wasBetter) {
    if (!same || breaksOff(source, mine)) {
      fail(Operation.CLONE, "the copy broke off");
      return;
    }
    Copy copy = !server.hasDirectory() || keepsCopiesApart() ? copy() : server.directory().copy();
    DataDirectory clone = copyOf(source, copy);
    boolean decidesNow = node.environment().keeps(ShellClause.S16_THE_FINISHED_CLONE_DECIDES);
    if (decidesNow ? isBetterThan(source) : wasBetter) {
      node.member().kept().add(node.member().files().orElseThrow());
    }
    node.member().rewinding(Optional.empty());
    server.replaceByClone(clone);

    node.environment().deleted();
    node.tell(new Event.DirectoryMade(clone.seen()));
  }

  private boolean isBetterThan(Server source) {
    return source.hasDirectory()
        && node.member()
            .files()
            .filter(it -> it.hasIntactFileThatIsDamagedIn(source.directory().files()))
            .isPresent();
  }

  /** The disk has space for the data directory, a clone and a limited number of kept copies. */
  private boolean makeSpace() {
    List<TableFiles> kept = node.member().kept();
    if (kept.size() > node.member().spareCopies()
        && !node.environment().keeps(ShellClause.S16_ONLY_A_DAMAGED_COPY_IS_DELETED_FOR_SPACE)) {
      kept.clear();
      node.environment().deleted();
    }
    return kept.size() <= node.member().spareCopies();
  }

  private static DataDirectory copyOf(Server source, Copy copy) {
    return source.directory().clonedAs(copy);
  }

  /** Creates an upgraded directory, and leaves the current one unchanged. */
  void upgrade() {
    long mine = orders;
    node.later(
        scheduler.around(600 * Scheduler.MILLI),
        () -> {
          if (mine != orders
              || server.isAlive()
              || !server.hasDirectory()
              || scheduler.chance(node.environment().failures())) {
            fail(Operation.UPGRADE, "pg_upgrade failed");
            return;
          }
          upgraded = server.directory().upgradedAs(copy(), system());
          node.tell(new Event.Upgraded(upgraded.seen()));
        });
  }

  void useUpgraded() {
    node.later(
        scheduler.around(5 * Scheduler.MILLI),
        () -> {
          if (upgraded == null || server.isAlive()) {
            fail(Operation.UPGRADE, "there is no upgraded directory");
          } else {
            made(upgraded);
            upgraded = null;
          }
        });
  }

  /** The restored database has none of the cluster's commits, and a history of its own. */
  void prepareRestore(String systemId, String keptSystemId) {
    upgraded = DataDirectory.restored(copy(), systemId, keptSystemId);
  }

  void inspectRestored() {
    node.later(
        scheduler.around(5 * Scheduler.MILLI),
        () -> {
          if (upgraded == null || scheduler.chance(node.environment().failures())) {
            fail(Operation.UPGRADE, "there is no restored directory");
          } else {
            node.tell(new Event.Upgraded(upgraded.seen()));
          }
        });
  }

  void useRestored() {
    node.later(
        scheduler.around(5 * Scheduler.MILLI),
        () -> {
          if (upgraded == null || server.isAlive()) {
            fail(Operation.UPGRADE, "there is no restored directory");
          } else {
            server.replaceByClone(upgraded);
            node.tell(new Event.DirectoryMade(upgraded.seen()));
            upgraded = null;
          }
        });
  }

  void useFormer() {
    node.later(
        scheduler.around(5 * Scheduler.MILLI),
        () -> {
          DataDirectory former = server.former();
          if (former == null || server.isAlive()) {
            fail(Operation.CLONE, "there is no former directory");
          } else {
            server.dropFormer();
            made(former);
          }
        });
  }

  void lookForWrites(long replyId) {
    boolean written = !server.hasDirectory() || server.directory().isWritten();
    node.later(
        scheduler.around(100 * Scheduler.MILLI),
        () -> node.tell(new Event.CheckedForWrites(replyId, written)));
  }

  private String system() {
    return Long.toUnsignedString(scheduler.random().nextLong());
  }

  private boolean breaksOff(Server source, long mine) {
    return mine != orders || !reaches(source) || scheduler.chance(node.environment().failures());
  }

  private boolean keepsCopiesApart() {
    return node.environment().keeps(ShellClause.S4_A_CLONE_IS_A_NEW_COPY);
  }

  private boolean reaches(Server source) {
    return !server.isAlive()
        && source.acceptsLogins()
        && node.environment().links().isWhole(node.member().me(), source.me())
        && node.member().kernel().mayReach(source.me());
  }

  private void made(DataDirectory directory) {
    server.replaceDirectory(directory);
    node.tell(new Event.DirectoryMade(directory.seen()));
  }

  private void fail(Operation operation, String reason) {
    node.tell(new Event.Failed(operation, reason));
  }

  private Copy copy() {
    return new Copy(node.member().me(), "%016x".formatted(scheduler.random().nextLong()));
  }
}
