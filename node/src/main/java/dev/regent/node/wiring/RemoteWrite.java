package dev.regent.node.wiring;

import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.messaging.ScatterGather;
import dev.regent.node.postgres.api.Postgres;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Enables {@code synchronous_commit = remote_write} safely (S4). At that level a standby confirms
 * WAL that is only in memory, and a reboot can lose that WAL. Every standby must therefore first
 * write a marker file, which ensures that the standby no longer counts as in sync after a reboot.
 * Until all standbys have written the marker, commits use the level {@code on} and wait for the
 * standby to flush WAL to disk.
 */
final class RemoteWrite {
  private static final String LEVEL = "remote_write";
  private static final Duration DEADLINE = Duration.ofSeconds(1);

  private final Postgres postgres;
  private final CurrentMembers currentMembers;
  private final ActorRef<ScatterGather.Command> scatterGather;
  private final Supplier<CompletionStage<MemberStatus>> status;

  RemoteWrite(
      Postgres postgres,
      CurrentMembers currentMembers,
      ActorRef<ScatterGather.Command> scatterGather,
      Supplier<CompletionStage<MemberStatus>> status) {
    this.postgres = postgres;
    this.currentMembers = currentMembers;
    this.scatterGather = scatterGather;
    this.status = status;
  }

  /**
   * Asks the standbys to write their markers, and enables {@code remote_write} if all of them have.
   * Does nothing if another level is configured or {@code remote_write} is already in effect. This
   * method blocks.
   *
   * <p>A standby that connects later need not be asked. It reads the level from this member's
   * PostgreSQL, and writes the marker on its own.
   *
   * @return the condition that is not met yet, as text; empty if the configured level is in effect
   */
  Optional<String> begin(String configured) {
    if (!configured.equals(LEVEL) || postgres.synchronousCommit().equals(LEVEL)) {
      return Optional.empty();
    }
    if (!knowsTheCluster()) {
      return Optional.of("this member knows the cluster's state");
    }
    Set<MemberId> standbys =
        currentMembers.otherData().stream()
            .map(Member::name)
            // Only standbys in this site confirm commits.
            .filter(currentMembers.inMySite()::contains)
            .collect(Collectors.toSet());
    Map<MemberId, Answer> answers =
        ScatterGather.ask(scatterGather, standbys, new Request.ConfirmFromMemory(), DEADLINE)
            .toCompletableFuture()
            .join();
    String missing =
        standbys.stream()
            .filter(standby -> !(answers.get(standby) instanceof Answer.ConfirmsFromMemory))
            .sorted()
            .map(MemberId::name)
            .collect(Collectors.joining(", "));
    if (!missing.isEmpty()) {
      return Optional.of(
          "these standbys are ready for it: %s. Check that each is running and has this version of Regent"
              .formatted(missing));
    }
    try {
      postgres.relyOnMemory().toCompletableFuture().join();
      return Optional.empty();
    } catch (CompletionException e) {
      return Optional.of("PostgreSQL accepts it: " + Failures.describe(e));
    }
  }

  /**
   * Whether the cluster state is known. Until it is, standbys that are not in the configured member
   * list may be streaming from this server.
   */
  private boolean knowsTheCluster() {
    try {
      return status.get().toCompletableFuture().join().clusterState().isPresent();
    } catch (CompletionException e) {
      return false;
    }
  }
}
