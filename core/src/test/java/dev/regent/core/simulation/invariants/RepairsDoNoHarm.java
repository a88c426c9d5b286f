package dev.regent.core.simulation.invariants;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.ServerFault;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.core.simulation.model.TableFiles;
import dev.regent.core.values.Health;
import dev.regent.protocol.values.Epoch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * S16 and S20: only a fault destroys the last intact copy of a file, a member that has lost rows is
 * not promoted, and damage causes one switchover, to a standby that has the file.
 */
public final class RepairsDoNoHarm implements Invariant {
  /** The files of which faults have damaged every copy. */
  private final Set<Integer> destroyed = new HashSet<>();

  /** The epoch that the last switchover for damage was to end. */
  private Optional<Epoch> switchedOverIn = Optional.empty();

  /** The node that was to take over. */
  private @Nullable Node successor;

  /** When each member's current copy of a file was damaged. */
  private final Map<List<?>, Long> damagedAt = new HashMap<>();

  /** Notes a fault that has just damaged this file. */
  public void damaged(TableFiles files, int file, long now, List<Member> members) {
    damagedAt.putIfAbsent(List.of(files, file), now);
    if (!hasIntactCopy(file, members)) {
      destroyed.add(file);
    }
  }

  public void checkFiles(List<Member> members) {
    for (int file = 0; file < TableFiles.COUNT; file++) {
      if (!destroyed.contains(file) && !hasIntactCopy(file, members)) {
        throw violated("the last intact copy of the file %d was deleted", file);
      }
    }
  }

  private static boolean hasIntactCopy(int file, List<Member> members) {
    return members.stream()
        .flatMap(it -> Stream.concat(it.files().stream(), it.kept().stream()))
        .anyMatch(it -> it.isIntact(file));
  }

  public void decided(Node node, Transition transition, List<Member> members) {
    State next = transition.next();
    if (transition.effects().stream().anyMatch(Effect.Promote.class::isInstance)
        && node.member().files().filter(TableFiles::hasLostRows).isPresent()) {
      throw violated("%s is promoted although it has lost rows", node.member().me());
    }
    ServerFault fault = next.facts().health().fault();
    if (next.phase() instanceof Phase.HandingOver handover
        && fault.step() == ServerFault.Step.SWITCHING_OVER
        && fault.affects(Health.Extent.FILE)
        && transition.effects().stream().anyMatch(Effect.Checkpoint.class::isInstance)) {
      Member target =
          members.stream()
              .filter(it -> handover.target().equals(Optional.of(it.me())))
              .findFirst()
              .orElseThrow();
      checkSuccessor(target, Integer.parseInt(fault.suspect().orElseThrow().file()), node);
      checkInterval(node, handover.before().committed().epoch(), target);
    }
  }

  /** The successor's copy may have been damaged while its answer was on the way. */
  private void checkSuccessor(Member target, int file, Node node) {
    long recently = node.environment().scheduler().now() - Scheduler.SECOND;
    if (target
        .files()
        .filter(
            it -> !it.isIntact(file) && damagedAt.getOrDefault(List.of(it, file), 0L) < recently)
        .isPresent()) {
      throw violated(
          "%s takes over, although its copy of the file %d is damaged too", target.me(), file);
    }
  }

  /** A run is shorter than an hour. A node that has restarted may have forgotten the switchover. */
  private void checkInterval(Node node, Epoch epoch, Member target) {
    if (switchedOverIn.filter(epoch::isAfter).isPresent() && node == successor) {
      throw violated("damage causes a second switchover, in epoch %s", epoch);
    }
    switchedOverIn = Optional.of(epoch);
    successor = target.node();
  }
}
