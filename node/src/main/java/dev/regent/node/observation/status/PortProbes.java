package dev.regent.node.observation.status;

import dev.regent.node.addresses.PathProbe;
import dev.regent.node.addresses.PathProbe.Port;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * Opens new connections to members that do not answer, because the kernel's result tells a stopped
 * node from a running one and from a machine that is off. Never blocks. Thread-safe.
 */
public final class PortProbes {
  /** A failover is usually over by then, so the status is not delayed during one. */
  private static final Duration PROBE_AFTER = Duration.ofSeconds(3);

  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /** A machine that replies at all does so within this time; other results are shown later. */
  private static final long WAIT_MILLIS = 50;

  private final CurrentMembers members;
  private final Map<MemberId, Deadline> nextProbes = new HashMap<>();
  private final Map<MemberId, Port> results = new HashMap<>();

  public PortProbes(CurrentMembers members) {
    this.members = members;
  }

  /** Adds the latest result for each unreachable member, and starts the probes that are due. */
  public synchronized CompletionStage<Answers> addTo(Answers answers) {
    nextProbes.keySet().retainAll(answers.silence().keySet());
    results.keySet().retainAll(answers.silence().keySet());
    CompletableFuture<?>[] probes =
        answers.silence().entrySet().stream()
            .filter(each -> each.getValue().compareTo(PROBE_AFTER) >= 0 && isDue(each.getKey()))
            .flatMap(each -> members.member(each.getKey()).stream())
            .map(this::begin)
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(probes)
        .completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .handle((done, failure) -> withResults(answers));
  }

  private boolean isDue(MemberId member) {
    Deadline next = nextProbes.get(member);
    return next == null || next.hasPassed();
  }

  private CompletableFuture<Void> begin(Member member) {
    nextProbes.put(member.name(), Deadline.after(INTERVAL));
    List<String> addresses = AddressBook.ofProcess().of(member.host()).texts();
    return addresses.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : CompletableFuture.runAsync(
            () -> store(member.name(), probe(addresses.getFirst(), member)),
            Threads.platformPerTask("port probe"));
  }

  /** A firewall may block the members' messages and still pass the management port. */
  private static Port probe(String address, Member member) {
    Port messages = PathProbe.connect(address, member.port());
    return messages == Port.OPEN || PathProbe.connect(address, member.managementPort()) == Port.OPEN
        ? Port.OPEN
        : messages;
  }

  private synchronized void store(MemberId member, Port result) {
    if (nextProbes.containsKey(member)) {
      results.put(member, result);
    }
  }

  private synchronized Answers withResults(Answers answers) {
    return new Answers(answers.members(), answers.silence(), results);
  }
}
