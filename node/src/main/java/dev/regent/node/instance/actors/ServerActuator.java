package dev.regent.node.instance.actors;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Operation;
import dev.regent.core.values.Retention;
import dev.regent.node.instance.api.Postgres;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the failover logic's instructions on the local PostgreSQL and reports their results.
 * Also reports when PostgreSQL exits unexpectedly.
 */
public final class ServerActuator {
  private static final Logger LOG = LoggerFactory.getLogger(ServerActuator.class);

  /** Messages to this actor. */
  public sealed interface Command {}

  public record Execute(Effect.ToServer effect) implements Command {}

  private record Exited() implements Command {}

  /** A requested stop is complete. */
  private record Ended() implements Command {}

  /** Creates the actor. {@code realPorts} replaces the fence's substitute port in an error. */
  public static Behavior<Command> create(
      Postgres postgres,
      Function<MemberId, Upstream> upstreams,
      UnaryOperator<String> realPorts,
      ActorRef<Event> coordinator) {
    return Behaviors.setup(
        context -> {
          ActorRef<Command> self = context.getSelf();
          postgres.server().onExit(() -> self.tell(new Exited()));
          postgres
              .replication()
              .onComplaint(
                  said ->
                      coordinator.tell(
                          new Event.ProcessFailed(
                              said.withSentence(realPorts.apply(said.sentence())))));
          postgres.replication().onWalFound(end -> coordinator.tell(new Event.WalFound(end)));
          return new ServerActuator(postgres, upstreams, realPorts, coordinator, self)
              .in(new Stage(0, false, false));
        });
  }

  private final Postgres postgres;
  private final Function<MemberId, Upstream> upstreams;
  private final UnaryOperator<String> realPorts;
  private final ActorRef<Event> coordinator;
  private final ActorRef<Command> self;

  private ServerActuator(
      Postgres postgres,
      Function<MemberId, Upstream> upstreams,
      UnaryOperator<String> realPorts,
      ActorRef<Event> coordinator,
      ActorRef<Command> self) {
    this.realPorts = realPorts;
    this.postgres = postgres;
    this.upstreams = upstreams;
    this.coordinator = coordinator;
    this.self = self;
  }

  /**
   * The progress of the instructions to stop and start PostgreSQL.
   *
   * @param ends how many requested stops are not complete yet
   * @param asked whether the next exit of PostgreSQL was requested, so that it is not reported as a
   *     crash
   * @param starts whether a start is waiting for the stops to complete. The start must wait,
   *     because a pending stop would otherwise stop the new server
   */
  private record Stage(int ends, boolean asked, boolean starts) {
    Stage ending() {
      return new Stage(ends + 1, true, false);
    }

    Stage ended() {
      return new Stage(ends - 1, asked, starts);
    }
  }

  private Behavior<Command> in(Stage stage) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Execute(Effect.Start start) ->
                  startWhenEnded(new Stage(stage.ends(), stage.asked(), true));
              case Ended ended -> startWhenEnded(stage.ended());
              case Execute(
                      Effect.Checkpoint(
                          Optional<MemberId> successor,
                          Duration patience,
                          Duration wait)) -> {
                postgres
                    .server()
                    .awaitTransactions(wait)
                    .thenCompose(
                        done ->
                            successor
                                .map(
                                    to ->
                                        postgres
                                            .replication()
                                            .handOverSlots(upstreams.apply(to), patience))
                                .orElse(CompletableFuture.completedStage(null)))
                    .handle((done, failure) -> hindrance(failure))
                    .thenCompose(this::checkpoint)
                    .thenCompose(this::probeIfHindered)
                    .thenAccept(hindrance -> coordinator.tell(new Event.Checkpointed(hindrance)));
                yield Behaviors.same();
              }
              case Execute(Effect.PrepareUpgrade(int version, MemberId to, Duration patience)) -> {
                postgres
                    .directory()
                    .prepareUpgrade(version)
                    .handle((done, failure) -> hindrance(failure))
                    .thenCompose(
                        before ->
                            before.isPresent()
                                ? CompletableFuture.completedStage(before)
                                : awaitSlots(upstreams.apply(to), patience))
                    .thenCompose(this::checkpoint)
                    .thenAccept(hindrance -> coordinator.tell(new Event.Checkpointed(hindrance)));
                yield Behaviors.same();
              }
              case Execute(Effect.PrepareRestore(String systemId, String keptSystemId)) -> {
                postgres
                    .directory()
                    .prepareRestore(systemId, keptSystemId)
                    .handle((done, failure) -> hindrance(failure))
                    .thenCompose(this::checkpoint)
                    .thenAccept(hindrance -> coordinator.tell(new Event.Checkpointed(hindrance)));
                yield Behaviors.same();
              }
              case Execute(Effect.DrainConsumers drain) -> {
                postgres
                    .directory()
                    .drainConsumers()
                    .handle((done, failure) -> hindrance(failure))
                    .thenAccept(hindrance -> coordinator.tell(new Event.Checkpointed(hindrance)));
                yield Behaviors.same();
              }
              case Execute(Effect.Stop stop) -> {
                await(postgres.server().stop());
                yield in(stage.ending());
              }
              case Execute(Effect.Demote(Copy successor)) -> {
                await(
                    postgres
                        .server()
                        .demote(successor, end -> coordinator.tell(new Event.ShutDown(end))));
                yield in(stage.ending());
              }
              case Execute(Effect.Kill kill) -> {
                kill();
                yield in(stage.ending());
              }
              case Execute(Effect.Promote(Epoch epoch, int timeline)) -> {
                report(
                    Operation.PROMOTE,
                    postgres.server().promote(epoch, timeline),
                    Event.Promoted::new);
                yield Behaviors.same();
              }
              case Execute(Effect.ToReplication effect) -> {
                replicate(effect);
                yield Behaviors.same();
              }
              case Execute(Effect.ToRejoin effect) -> {
                rejoin(effect);
                yield Behaviors.same();
              }
              case Execute(Effect.ToWal effect) -> {
                keepWal(effect);
                yield Behaviors.same();
              }
              case Exited exited -> {
                if (!stage.asked()) {
                  coordinator.tell(new Event.Exited());
                }
                yield Behaviors.same();
              }
            });
  }

  private CompletionStage<Optional<String>> awaitSlots(Upstream successor, Duration patience) {
    return postgres
        .replication()
        .awaitCopiedSlots(successor, patience)
        .handle((done, failure) -> hindrance(failure));
  }

  private CompletionStage<Optional<String>> checkpoint(Optional<String> before) {
    return postgres
        .server()
        .checkpoint()
        .handle((done, failure) -> before.or(() -> hindrance(failure)));
  }

  /** Reports a fault before the hindrance that it has caused, so that the handover can go on. */
  private CompletionStage<Optional<String>> probeIfHindered(Optional<String> hindrance) {
    if (hindrance.isEmpty()) {
      return CompletableFuture.completedStage(hindrance);
    }
    return postgres
        .diagnostics()
        .probeLogin()
        .thenAccept(fault -> fault.map(Event.Probed::new).ifPresent(coordinator::tell))
        .handle((done, failure) -> hindrance);
  }

  private static Optional<String> hindrance(@Nullable Throwable failure) {
    return Optional.ofNullable(failure).map(OperationResults::reason);
  }

  private Behavior<Command> startWhenEnded(Stage stage) {
    if (stage.ends() > 0 || !stage.starts()) {
      return in(stage);
    }
    report(
        Operation.START,
        postgres.server().start().exceptionallyCompose(this::startFailed),
        this::started);
    return in(new Stage(0, false, false));
  }

  /** Reports a loss first, because the member may become a candidate as soon as it runs (S20). */
  private Event started(Position end) {
    postgres.diagnostics().loss().map(Event.Probed::new).ifPresent(coordinator::tell);
    postgres
        .server()
        .sinceDamageSwitchover()
        .map(Event.DamageSwitchoverFound::new)
        .ifPresent(coordinator::tell);
    return new Event.Started(end, postgres.server().confirmed());
  }

  private <T> void report(Operation operation, CompletionStage<T> stage, Function<T, Event> event) {
    OperationResults.to(coordinator, operation, stage, event, realPorts);
  }

  /**
   * Handles a failed start. If the data directory has disappeared or is damaged, this method tells
   * the coordinator before it passes on the failure.
   */
  private CompletionStage<Position> startFailed(Throwable failure) {
    return reportDirectoryAndFail(
        found -> found instanceof DataDirectory.Absent || found instanceof DataDirectory.Damaged,
        failure);
  }

  private <T> CompletionStage<T> reportDirectoryAndFail(
      Predicate<DataDirectory> isReported, Throwable failure) {
    return postgres
        .directory()
        .inspectAfterFailure()
        .handle(
            (found, another) -> {
              if (found != null && isReported.test(found)) {
                coordinator.tell(new Event.DirectoryFound(FoundDirectory.of(found)));
              }
              return CompletableFuture.<T>failedStage(failure);
            })
        .thenCompose(Function.identity());
  }

  private void keepWal(Effect.ToWal effect) {
    switch (effect) {
      case Effect.FetchWal(List<MemberId> members) ->
          report(
              Operation.FETCH_WAL,
              postgres.replication().fetchWal(members.stream().map(upstreams).toList()),
              Event.WalFetched::new);
      case Effect.RecordConfirmed(Position position) -> postgres.server().recordConfirmed(position);
      case Effect.RecordDamageSwitchover switchover -> postgres.server().recordDamageSwitchover();
      // If this fails, the next probe reports the loss again.
      case Effect.AcceptLoss accept -> postgres.server().acceptLoss();
    }
  }

  private void replicate(Effect.ToReplication effect) {
    switch (effect) {
      case Effect.Follow(MemberId upstream) ->
          report(
              Operation.FOLLOW,
              postgres.replication().follow(upstreams.apply(upstream)),
              done -> new Event.Followed(upstream));
      case Effect.Detach(Epoch epoch) ->
          report(
              Operation.DETACH,
              postgres.replication().detach(),
              position ->
                  new Event.Detached(epoch, position, postgres.replication().commitsWait()));
      case Effect.SetSyncStandbys(InSyncSet list) ->
          report(
              Operation.SET_SYNC_STANDBYS,
              postgres.replication().setSyncStandbys(list),
              after -> new Event.SyncStandbysSet(list, after));
    }
  }

  private void rejoin(Effect.ToRejoin effect) {
    switch (effect) {
      case Effect.Initialize initialize ->
          reportMade(Operation.INITIALIZE, postgres.directory().initialize());
      case Effect.Rewind(MemberId primary, Retention retention) ->
          reportMade(
              Operation.REWIND,
              postgres
                  .directory()
                  .rewindTo(upstreams.apply(primary), retention)
                  .exceptionallyCompose(this::rewindFailed));
      case Effect.Clone(MemberId source, Retention retention) ->
          reportMade(
              Operation.CLONE, postgres.directory().cloneFrom(upstreams.apply(source), retention));
      case Effect.Upgrade(int version) ->
          report(
              Operation.UPGRADE,
              postgres.directory().upgrade(version),
              made -> new Event.Upgraded(FoundDirectory.of(made)));
      case Effect.UseUpgraded use ->
          reportMade(Operation.UPGRADE, postgres.directory().useUpgraded());
      case Effect.InspectRestored inspect ->
          report(
              Operation.UPGRADE,
              postgres.directory().inspectRestored(),
              made -> new Event.Upgraded(FoundDirectory.of(made)));
      case Effect.UseRestored use ->
          reportMade(Operation.UPGRADE, postgres.directory().useRestored());
      case Effect.UseFormer use -> reportMade(Operation.CLONE, postgres.directory().useFormer());
      case Effect.CheckForWrites(long replyId) ->
          postgres
              .directory()
              .isUnwritten()
              .whenComplete(
                  (unwritten, failure) ->
                      coordinator.tell(
                          new Event.CheckedForWrites(replyId, failure != null || !unwritten)));
      case Effect.DropFormer drop ->
          postgres
              .directory()
              .dropFormer()
              .exceptionally(
                  failure -> {
                    LOG.warn(
                        "the data from before the upgrade cannot be deleted: {}",
                        OperationResults.reason(failure));
                    return null;
                  });
    }
  }

  private void reportMade(Operation operation, CompletionStage<DataDirectory.Present> made) {
    report(operation, made, found -> new Event.DirectoryMade(FoundDirectory.of(found)));
  }

  /**
   * Handles a failed rewind. If the rewind left the data directory unchanged, this method reports
   * the directory as usable before it passes on the failure.
   */
  private CompletionStage<DataDirectory.Present> rewindFailed(Throwable failure) {
    return reportDirectoryAndFail(
        found -> found instanceof DataDirectory.Present present && present.copy().isPresent(),
        failure);
  }

  private void await(CompletionStage<Optional<Position>> stop) {
    stop.whenComplete(
        (end, failure) -> {
          if (failure == null) {
            ended(end);
          } else {
            kill();
          }
        });
  }

  /**
   * Kills PostgreSQL, and retries until that succeeds, because no other step can begin until all
   * processes have exited.
   */
  private void kill() {
    postgres
        .server()
        .kill()
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                ended(Optional.empty());
              } else {
                coordinator.tell(
                    new Event.Failed(Operation.STOP, OperationResults.reason(failure)));
                kill();
              }
            });
  }

  private void ended(Optional<Position> end) {
    // Report the stop before a waiting start can begin, so that the events arrive in order.
    coordinator.tell(new Event.Stopped(end));
    self.tell(new Ended());
  }
}
