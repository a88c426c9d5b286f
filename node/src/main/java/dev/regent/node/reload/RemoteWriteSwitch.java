package dev.regent.node.reload;

import dev.regent.core.replication.RemoteWrite;
import dev.regent.node.instance.api.Postgres;
import dev.regent.node.network.messaging.AllMembers;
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

/**
 * Asks the standbys to prepare for {@code remote_write}, and enables it as {@link RemoteWrite}
 * allows.
 */
public record RemoteWriteSwitch(
    Postgres postgres, AllMembers members, Supplier<CompletionStage<MemberStatus>> status) {
  private static final String LEVEL = "remote_write";
  private static final Duration DEADLINE = Duration.ofSeconds(1);

  /**
   * Asks the standbys to write their markers, and enables {@code remote_write} if all of them have.
   * Does nothing if another level is configured or {@code remote_write} is already in effect. This
   * method blocks.
   *
   * @return the condition that is not met yet, as text; empty if the configured level is in effect
   */
  Optional<String> begin(String configured) {
    if (!configured.equals(LEVEL) || postgres.replication().synchronousCommit().equals(LEVEL)) {
      return Optional.empty();
    }
    if (!knowsTheCluster()) {
      return Optional.of("this member knows the cluster's state");
    }
    RemoteWrite round =
        RemoteWrite.begin(
            members.current().otherData().stream().map(Member::name).toList(),
            members.current().inMySite().names());
    Map<MemberId, Answer> answers =
        members
            .ask(Set.copyOf(round.unready()), new Request.ConfirmFromMemory(), DEADLINE)
            .toCompletableFuture()
            .join();
    for (Map.Entry<MemberId, Answer> each : answers.entrySet()) {
      round = round.answered(each.getKey(), each.getValue());
    }
    if (!round.isSafe()) {
      return Optional.of(
          "these standbys are ready for it: %s. Check that each is running and has this version of Regent"
              .formatted(
                  round.unready().stream().map(MemberId::name).collect(Collectors.joining(", "))));
    }
    try {
      postgres.settings().relyOnMemory().toCompletableFuture().join();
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
