package dev.regent.core.decision.primary;

import dev.regent.core.decision.state.Rules;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Describes a new revision of the cluster state in sentences for the operator's log. */
public final class ClusterStateChange {
  private ClusterStateChange() {}

  /** Describes changes of epoch, in-sync set and voters; other changes are logged elsewhere. */
  public static List<String> describe(ClusterState before, ClusterState now, Rules rules) {
    List<String> sentences = new ArrayList<>();
    if (!now.epoch().equals(before.epoch())) {
      sentences.add("re-elected primary for epoch %s".formatted(now.epoch()));
    }
    if (!now.inSync().equals(before.inSync())) {
      sentences.add(inSync(before.inSync(), now.inSync(), rules.commits().asynchronous()));
    }
    if (!now.voters().equals(before.voters())) {
      sentences.add("voters now: " + names(now.voters().members()));
    }
    return sentences;
  }

  /** Describes which standbys can take over from a new primary. */
  public static String standbys(ClusterState clusterState, Rules rules) {
    if (!clusterState.inSync().isEmpty()) {
      return "in sync: " + names(clusterState.inSync().members());
    }
    return rules.commits().strict()
        ? "no standby in sync: clients are blocked until a standby is in sync (replication.strict)"
        : "no standby in sync: commits are on this server only";
  }

  private static String inSync(InSyncSet before, InSyncSet now, boolean asynchronous) {
    List<Copy> joined = now.copies().stream().filter(copy -> !before.contains(copy)).toList();
    List<Copy> left = before.copies().stream().filter(copy -> !now.contains(copy)).toList();
    if (!joined.isEmpty()) {
      boolean only = now.copies().size() == 1;
      return "%s in sync: %s"
          .formatted(
              are(joined),
              only && !asynchronous
                  ? "each commit needs its confirmation"
                  : waits(now, asynchronous));
    }
    return left.isEmpty()
        ? waits(now, asynchronous)
        : "%s not in sync any more: %s".formatted(are(left), waits(now, asynchronous));
  }

  private static String waits(InSyncSet now, boolean asynchronous) {
    if (asynchronous) {
      return "commits wait for no standby (synchronous_commit is off or local)";
    }
    String names = names(now.members());
    if (now.isEmpty()) {
      return "commits wait for no standby";
    }
    return now.acks() == now.copies().size()
        ? "each commit needs the confirmation of " + names
        : "each commit needs the confirmation of %d of %s".formatted(now.acks(), names);
  }

  private static String are(List<Copy> copies) {
    return names(copies.stream().map(Copy::member).toList())
        + (copies.size() == 1 ? " is" : " are");
  }

  private static String names(Collection<MemberId> members) {
    return members.stream().sorted().map(MemberId::name).collect(Collectors.joining(", "));
  }
}
