package dev.regent.node.instance.api;

import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Starts, promotes and stops the server, and admits or blocks its clients. See {@code Postgres} for
 * the rules of all calls.
 */
public interface Server {
  /**
   * Records on disk, in the background, that every standby that could be promoted has the WAL up to
   * this position (S18).
   */
  void recordConfirmed(Position confirmed);

  /** Stores the current time as that of the last switchover that damage has caused (S20). */
  CompletionStage<Void> recordDamageSwitchover();

  /** Returns the time since {@link #recordDamageSwitchover}. Reads a file. */
  Optional<Duration> sinceDamageSwitchover();

  /** Forgets the lost files of the data directory, because an operator has accepted their loss. */
  CompletionStage<Void> acceptLoss();

  /**
   * Returns the position that {@link #recordConfirmed} had stored on disk when the server was last
   * started.
   */
  Position confirmed();

  /**
   * Starts the server in recovery (S8) and without an upstream (S5). The result completes when the
   * server accepts connections and has replayed all local WAL. Its value is the end of that WAL.
   */
  CompletionStage<Position> start();

  /** Describes the analysis or the index rebuild that is in progress; empty if there is none. */
  String backgroundWork();

  /** Runs the listener once per started server, when its postmaster has exited for any reason. */
  void onExit(Runnable listener);

  /**
   * Promotes PostgreSQL. The epoch is recorded in the data directory first (S8), and the operator's
   * trigger file is removed. Needs no login. The result is complete when writes are possible.
   *
   * @param timeline the timeline number for this epoch. If that number is already in use, a higher
   *     one is chosen (S13)
   * @return the new timeline, and the LSN at which it began
   */
  CompletionStage<PromotionRecord> promote(Epoch epoch, int timeline);

  /**
   * Prepares a quick shutdown: runs checkpoints until little is left to write, and briefly closes
   * this node's own sessions. Clients can continue to work, so there is no deadline. A failure is
   * harmless.
   */
  CompletionStage<Void> checkpoint();

  /**
   * Waits until no client has a long transaction, and fails after the limit unless that is zero.
   */
  CompletionStage<Void> awaitTransactions(Duration limit);

  /**
   * Resumes ({@code true}) or suspends ({@code false}) the subscriptions and other background
   * workers of a primary. These workers can write data, but the fence cannot block them, because
   * they run inside the server. This method returns without waiting.
   */
  void admitInside(boolean clients);

  /**
   * Keeps suspended sessions from executing the requests that arrived while they were held. This
   * method returns without waiting.
   */
  void discardHeldRequests();

  /**
   * Performs a fast shutdown: sessions end, and a primary sends its remaining WAL to the standbys.
   * The server is killed after a deadline. When the result completes, all its processes have
   * exited.
   *
   * @return the end of the WAL after a clean shutdown. For a primary, this is exactly the LSN that
   *     a standby reports once it has received everything. For a standby, it is a lower bound
   */
  CompletionStage<Optional<Position>> stop();

  /**
   * Shuts a primary down like {@link #stop}, but waits only for the successor, the standby that
   * will be the next primary. Does not wait for {@code archive_command}, for other standbys, or for
   * connections that have not authenticated.
   *
   * @param onShutDown receives the end of the WAL as soon as the database is shut down and the
   *     successor has all WAL. At that point no session exists or can begin, although some server
   *     processes may still be running. It is not called if the successor does not receive all WAL,
   *     and may not be called if the server exits right after it has sent that WAL
   */
  CompletionStage<Optional<Position>> demote(Copy successor, Consumer<Position> onShutDown);

  /** Kills the server: SIGQUIT, then SIGKILL to every process of the data directory. */
  CompletionStage<Void> kill();

  /**
   * Opens or blocks client access. Blocking also ends the clients' sessions, including those that
   * have not authenticated yet. The local superuser and the other members always have access. The
   * result completes when the change has taken effect. Does nothing if access is already as
   * requested. A later request replaces an earlier one.
   *
   * @return whether access is open; false if no server runs
   */
  CompletionStage<Boolean> admit(boolean clients);

  /**
   * Requests that the next start uses the configured {@code max_connections} and related limits,
   * even if they are lower than the primary's. After such a start, the server accepts no
   * connections until it is promoted. Pass false to withdraw the request.
   */
  void lowerLimitsAtNextStart(boolean lower);

  /** Describes the most recently started server. Does not run a query. */
  Running running();
}
