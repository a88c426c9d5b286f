package dev.regent.node.doctor.check;

import dev.regent.node.doctor.Check;
import dev.regent.node.membership.CurrentMembers;
import dev.regent.node.report.Observation;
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

/** Whether this member reaches the others' ports. The others' answers tell the way back. */
public record Ports(Supplier<Observation> member, CurrentMembers members) implements Check {
  private static final int PATIENCE_MILLIS = 1500;

  /** One way to another member. */
  private record Way(Member to, int port, CompletableFuture<Boolean> open) {
    static Way to(Member other, InetAddress address, int port, boolean mayRefuse) {
      InetSocketAddress end = new InetSocketAddress(address, port);
      return new Way(
          other,
          port,
          CompletableFuture.supplyAsync(() -> leads(end, mayRefuse), Thread::startVirtualThread));
    }

    private static boolean leads(InetSocketAddress end, boolean mayRefuse) {
      try (Socket socket = new Socket()) {
        socket.connect(end, PATIENCE_MILLIS);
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
        .flatMap(this::ways)
        .toList() // All are tried at once.
        .stream()
        .filter(way -> !way.open().join())
        .collect(
            Collectors.groupingBy(
                Way::to, LinkedHashMap::new, Collectors.mapping(Way::port, Collectors.toList())))
        .entrySet()
        .stream()
        .map(closed -> finding(closed.getKey(), closed.getValue()))
        .toList();
  }

  private Stream<Way> ways(Member other) {
    InetAddress address;
    try {
      address = InetAddress.getByName(other.host());
    } catch (UnknownHostException e) {
      return Stream.of(); // HostNames says so.
    }
    // Gossip begins some seconds after the node; until then its port refuses.
    Stream<Way> always =
        Stream.of(other.port(), other.ringPort(), other.managementPort())
            .map(port -> Way.to(other, address, port, port == other.ringPort()));
    boolean replicates =
        members.member(members.me()).filter(me -> me.role() == Role.DATA).isPresent();
    return replicates && other.role() == Role.DATA
        ? Stream.concat(
            always, Stream.of(Way.to(other, address, other.postgresPort(), !isPrimary(other))))
        : always;
  }

  /**
   * The way to the PostgreSQL of a former primary is blocked by the fence of its successor (S5).
   */
  private boolean isPrimary(Member other) {
    return member
        .get()
        .status()
        .clusterState()
        .filter(known -> known.primary().equals(other.name()))
        .isPresent();
  }

  /** {@code regent setup} reads the details. In 0.3.0 it matches the message, so keep the words. */
  private static Finding finding(Member to, List<Integer> ports) {
    String all = ports.stream().map(String::valueOf).collect(Collectors.joining(", "));
    return Finding.warning(
            ProblemCode.PORT_UNREACHABLE,
            "cannot connect to %s (%s), port %s".formatted(to.name(), to.host(), all),
            "start that member if it does not run; else open the port to this member in the firewalls between"
                + " them")
        .withDetails(Map.of("member", to.name().name(), "ports", all));
  }
}
