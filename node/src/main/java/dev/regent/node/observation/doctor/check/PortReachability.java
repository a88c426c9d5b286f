package dev.regent.node.observation.doctor.check;

import dev.regent.core.report.Observation;
import dev.regent.node.addresses.PathProbe;
import dev.regent.node.addresses.PathProbe.Port;
import dev.regent.node.api.Check;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that this member can reach the other members' ports. Their own checks cover the opposite
 * direction.
 *
 * @param replicationPort returns the port that replication uses to reach a given PostgreSQL port
 */
public record PortReachability(
    Supplier<Observation> member, CurrentMembers members, IntUnaryOperator replicationPort)
    implements Check {
  /** A connection attempt to one port of another member. */
  private record Attempt(Member to, int port, CompletableFuture<Boolean> open) {
    static Attempt to(Member other, int port, boolean mayRefuse) {
      return through(port, other, port, mayRefuse);
    }

    static Attempt through(int dialed, Member other, int port, boolean mayRefuse) {
      return new Attempt(
          other,
          port,
          CompletableFuture.supplyAsync(
                  () -> PathProbe.connect(other.host(), dialed), Threads.platformPerTask("doctor"))
              .thenApply(it -> it == Port.OPEN || (mayRefuse && it == Port.REFUSED)));
    }
  }

  @Override
  public List<Finding> findings() {
    return closed(
        members.others().stream().filter(PortReachability::hasAddress).flatMap(this::attempts));
  }

  /** Checks a port on which these members need not be listening at the moment. */
  public static List<Finding> blocked(List<Member> others, int port) {
    return closed(
        others.stream().filter(PortReachability::hasAddress).map(it -> Attempt.to(it, port, true)));
  }

  /** {@link HostNames} reports a member without an address. */
  static boolean hasAddress(Member other) {
    return !AddressBook.ofProcess().of(other.host()).addresses().isEmpty();
  }

  private static List<Finding> closed(Stream<Attempt> attempts) {
    return attempts
        .toList() // Start all attempts before waiting for any.
        .stream()
        .filter(attempt -> !attempt.open().join())
        .collect(
            Collectors.groupingBy(
                Attempt::to,
                LinkedHashMap::new,
                Collectors.mapping(Attempt::port, Collectors.toList())))
        .entrySet()
        .stream()
        .map(closed -> finding(closed.getKey(), closed.getValue()))
        .toList();
  }

  private Stream<Attempt> attempts(Member other) {
    // Gossip starts a few seconds after the node; until then its port refuses connections.
    Stream<Attempt> always =
        Stream.of(other.port(), other.ringPort(), other.managementPort())
            .map(port -> Attempt.to(other, port, port == other.ringPort()));
    boolean replicates =
        members.member(members.me()).filter(me -> me.role() == Role.DATA).isPresent();
    if (!replicates || other.role() != Role.DATA) {
      return always;
    }
    int port = other.postgresPort();
    return Stream.concat(
        always,
        Stream.of(
            Attempt.through(replicationPort.applyAsInt(port), other, port, !isPrimary(other))));
  }

  /**
   * Whether the other member is the primary. Only the primary's PostgreSQL port must accept
   * connections; on other members a refused connection can be normal. For example, a new primary's
   * firewall rejects connections from the new primary to the former one (rule S5).
   */
  private boolean isPrimary(Member other) {
    return member
        .get()
        .status()
        .clusterState()
        .filter(known -> known.primary().equals(other.name()))
        .isPresent();
  }

  /**
   * Builds the finding. Do not change the wording of its message, because the {@code regent setup}
   * script of Regent 0.3.0 matches on that text. Later versions read the finding's details instead.
   */
  private static Finding finding(Member to, List<Integer> ports) {
    String all = ports.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return Finding.warning(
            ProblemCode.PORT_UNREACHABLE,
            "cannot connect to %s (%s), port %s".formatted(to.name(), to.host(), all),
            "open the port in the firewalls between the two members")
        .withTarget(to.name().name())
        .withPorts(ports);
  }
}
