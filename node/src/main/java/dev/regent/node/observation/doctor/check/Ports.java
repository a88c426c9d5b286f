package dev.regent.node.observation.doctor.check;

import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.observation.doctor.Check;
import dev.regent.node.observation.report.Observation;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that this member can reach the other members' ports. Their own checks cover the opposite
 * direction.
 */
public record Ports(Supplier<Observation> member, CurrentMembers members) implements Check {
  private static final int CONNECT_TIMEOUT_MILLIS = 1500;

  /** A connection attempt to one port of another member. */
  private record Attempt(Member to, int port, CompletableFuture<Boolean> open) {
    static Attempt to(Member other, InetAddress address, int port, boolean mayRefuse) {
      InetSocketAddress end = new InetSocketAddress(address, port);
      return new Attempt(
          other,
          port,
          CompletableFuture.supplyAsync(
              () -> connects(end, mayRefuse), Thread::startVirtualThread));
    }

    private static boolean connects(InetSocketAddress end, boolean mayRefuse) {
      try (Socket socket = new Socket()) {
        socket.connect(end, CONNECT_TIMEOUT_MILLIS);
        return true;
      } catch (ConnectException e) {
        return mayRefuse;
      } catch (IOException e) {
        return false;
      }
    }
  }

  @Override
  public List<Finding> findings() {
    return members.others().stream()
        .flatMap(this::attempts)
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
    InetAddress address;
    try {
      address = InetAddress.getByName(other.host());
    } catch (UnknownHostException e) {
      return Stream.of(); // HostNames reports this.
    }
    // Gossip starts a few seconds after the node; until then its port refuses connections.
    Stream<Attempt> always =
        Stream.of(other.port(), other.ringPort(), other.managementPort())
            .map(port -> Attempt.to(other, address, port, port == other.ringPort()));
    boolean replicates =
        members.member(members.me()).filter(me -> me.role() == Role.DATA).isPresent();
    return replicates && other.role() == Role.DATA
        ? Stream.concat(
            always, Stream.of(Attempt.to(other, address, other.postgresPort(), !isPrimary(other))))
        : always;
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
            "start that member if it is stopped; otherwise open the port in the firewalls"
                + " between the two members")
        .withDetails(Map.of("member", to.name().name(), "ports", all));
  }
}
