package dev.regent.node.postgres;

import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.postgres.api.Upstream;
import dev.regent.node.postgres.process.Calls;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Tracks and changes the upstream server and the standbys. {@code Postgres} documents the methods.
 */
final class ReplicationOperations {
  private final PostgresSettings settings;
  private final PostgresComponents components;
  private final Generation upstreamRequests = new Generation();
  private final Generation syncStandbysRequests = new Generation();
  private final List<Consumer<ProcessFailure>> complaintListeners = new CopyOnWriteArrayList<>();

  /** The server from which this one streams. */
  private volatile Optional<Upstream> upstream = Optional.empty();

  /**
   * The upstream server, if it has already removed the WAL that this standby needs next. It is set
   * only if a WAL archive is configured, because the archive may still have that WAL.
   */
  private Optional<Upstream> upstreamLackingWal = Optional.empty();

  /**
   * The value of {@link #upstreamLackingWal} when the server was killed. If it is present, the next
   * start fetches the missing WAL from the archive.
   */
  private Optional<Upstream> upstreamLackingWalAtKill = Optional.empty();

  ReplicationOperations(PostgresSettings settings, PostgresComponents components) {
    this.settings = settings;
    this.components = components;
    components.postmaster.onComplaint(this::reportFailure);
    components.streamCheck.onRefusal(this::reportFailure);
  }

  Optional<Upstream> upstream() {
    return upstream;
  }

  void onComplaint(Consumer<ProcessFailure> listener) {
    complaintListeners.add(listener);
  }

  void reportFailure(ProcessFailure said) {
    ProcessFailure classified = classified(said);
    complaintListeners.forEach(each -> each.accept(classified));
  }

  void onReplicationLogLine(Runnable listener) {
    components.postmaster.onReplicationLogLine(listener);
  }

  private synchronized ProcessFailure classified(ProcessFailure said) {
    boolean archived = said.isWalRemoved() && components.archivedWal.isConfigured();
    upstreamLackingWal = archived ? upstream : Optional.empty();
    ProcessFailure told = said.isWalRemoved() ? said.withLimit() : said;
    return upstreamLackingWal.isPresent() ? told.withRestart() : told;
  }

  CompletionStage<Void> follow(Upstream primary) {
    BooleanSupplier isCurrent = upstreamRequests.next();
    changeUpstream(Optional.of(primary));
    CompletionStage<Void> followed =
        Calls.run(
            "following " + primary.member(),
            Timeouts.SHORT,
            () -> components.walReceiver.follow(primary, isCurrent));
    var unused =
        followed.thenCompose(
            done ->
                Calls.run(
                    "watching the checkpointer", Timeouts.SHORT, components.checkpointer::prepare));
    return followed;
  }

  /**
   * Sets the upstream. Returns the value of {@link #upstreamLackingWalAtKill}, and clears that
   * field.
   */
  synchronized Optional<Upstream> changeUpstream(Optional<Upstream> next) {
    Optional<Upstream> lacked = upstreamLackingWalAtKill;
    upstream = next;
    upstreamLackingWal = Optional.empty();
    upstreamLackingWalAtKill = Optional.empty();
    return lacked;
  }

  synchronized void killed() {
    upstreamLackingWalAtKill = upstreamLackingWal;
  }

  /**
   * Clears the upstream, and cancels earlier requests to change it. Returns a condition that is
   * true until the next such request.
   */
  BooleanSupplier forgetUpstream() {
    BooleanSupplier isCurrent = upstreamRequests.next();
    changeUpstream(Optional.empty());
    return isCurrent;
  }

  CompletionStage<Position> detach() {
    forgetUpstream();
    return Calls.call(
        "disconnecting from the old primary", Timeouts.SHORT, components.walReceiver::detach);
  }

  CompletionStage<Lsn> setSyncStandbys(InSyncSet list) {
    BooleanSupplier isCurrent = syncStandbysRequests.next();
    return Calls.call(
        "setting synchronous_standby_names for " + list,
        Timeouts.LONG,
        () -> components.synchronousStandbys.setSyncStandbys(list, isCurrent));
  }

  CompletionStage<Void> awaitCopiedSlots(
      Upstream successor, Duration patience, boolean pausesCreation) {
    return Calls.run(
        "waiting for copies of replication slots on %s".formatted(successor.member()),
        patience.plus(Timeouts.SHORT),
        () -> {
          components.slotCreationPause.end(); // An earlier handover may have been cancelled.
          components.slotRecord.update();
          if (pausesCreation && components.configuration.supportsFailoverSlots()) {
            components.slotCopies.await(successor, patience, components.slotCreationPause);
          } else {
            components.slotCopies.await(successor, patience);
          }
        });
  }

  CompletionStage<Void> confirmFromMemory() {
    return Calls.run(
        "preparing this standby for remote_write",
        Timeouts.SHORT,
        components.walReceiver::confirmFromMemory);
  }

  Map<String, Duration> confirmationDelays() {
    return components.replication.delays();
  }

  CompletionStage<ReplicationView> replication() {
    return Calls.repeat(
        "reading the state of replication",
        settings.probeDeadline().multipliedBy(2),
        () -> {
          Optional<Upstream> from = upstream;
          boolean readsArchive = from.filter(components.walReceiver::readsArchive).isPresent();
          ReplicationView found = readReplication(readsArchive);
          ReplicationView seen = found.inRecovery() && readsArchive ? found.asReceiving() : found;
          ReplicationView.Remote remote = components.walReceiver.state(seen, from);
          components.streamCheck.seen(seen, from.filter(source -> !remote.backlog()));
          components.failoverSlots.poll(seen, from, this::correctUpstream);
          components.slotStatus.poll();
          components.replayConflicts.seen(
              seen, components.configuration.settings().remote().readsArchive());
          if (from.isPresent() && seen.inRecovery()) {
            holdBack(from.get());
          }
          return seen.following(remote);
        });
  }

  private void holdBack(Upstream from) throws IOException {
    BooleanSupplier isCurrent = upstreamRequests.current();
    if (components.walReceiver.isHoldBackDue(from)) {
      var unused =
          Calls.run(
              "delaying replay",
              Timeouts.SHORT,
              () ->
                  components.walReceiver.holdBack(
                      from, () -> isCurrent.getAsBoolean() && upstream.equals(Optional.of(from))));
    }
  }

  void catchUp(boolean wanted) {
    components.walReceiver.catchUp(wanted);
    correctUpstream();
  }

  void locate(Function<String, Optional<Upstream>> others) {
    components.walReceiver.locate(others);
  }

  /**
   * Switches to another upstream server if the current settings require it. A newer request to
   * change the upstream cancels the switch.
   */
  void correctUpstream() {
    Optional<Upstream> from = upstream;
    BooleanSupplier isCurrent = upstreamRequests.current();
    if (from.filter(components.walReceiver::hasWrongUpstream).isPresent()) {
      var unused =
          Calls.run("changing the upstream", Timeouts.SHORT, () -> followAgain(from, isCurrent));
    }
  }

  /** Reconnects with a slot if this standby has none, and one can now be created. Blocks. */
  void useSlot() throws Exception {
    Optional<Upstream> from = upstream;
    BooleanSupplier isCurrent = upstreamRequests.current();
    if (from.isPresent() && components.walReceiver.reserveMissingSlot()) {
      followAgain(from, isCurrent);
    }
  }

  private void followAgain(Optional<Upstream> from, BooleanSupplier isCurrent) throws Exception {
    components.walReceiver.follow(
        from.orElseThrow(), () -> isCurrent.getAsBoolean() && upstream.equals(from));
  }

  /**
   * Reads the state of replication. If there is a new logical subscription, its {@code
   * synchronous_commit} is checked at once. The subscription must not confirm changes to its
   * publisher before a standby has those changes.
   */
  private ReplicationView readReplication(boolean readsArchive) throws Exception {
    ReplicationView view = components.replication.poll(readsArchive);
    if (components.replication.takeNewSubscriptions()) {
      var unused =
          Calls.run("checking subscriptions", Timeouts.SHORT, components.subscriptions::keep);
    }
    return components.replayWait.seen(view, components.replication.commits());
  }

  CompletionStage<Void> peers(List<Upstream> others) {
    components.configuration.peers(others);
    components.slots.peers(others.stream().map(Upstream::member).toList());
    return Calls.run(
        "admitting the members in pg_hba.conf", Timeouts.SHORT, components.admission::rewrite);
  }
}
