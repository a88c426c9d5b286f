package dev.regent.node.addon.setup.bundle;

import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.protocol.values.Member;
import java.util.List;
import java.util.stream.Stream;

/** The ports of a member. A second cluster on the same machines needs different ones. */
public record Ports(int protocol, int gossip, int http, int postgres) {
  public static final Ports DEFAULT = new Ports(7355, 7356, 7626, 5432);

  /** Parses the value of {@code --ports}. */
  public static Ports parse(String list) {
    if (!list.matches("\\d{1,5}(,\\d{1,5}){3}")) {
      throw invalid(list);
    }
    List<Integer> all = Stream.of(list.split(",", -1)).map(Integer::valueOf).toList();
    if (all.stream().anyMatch(port -> port < 1 || port > 0xffff)) {
      throw invalid(list);
    }
    return new Ports(all.get(0), all.get(1), all.get(2), all.get(3));
  }

  private static SetupException invalid(String list) {
    return new SetupException(
        "'%s' is not a list of four ports: use --ports PROTOCOL,GOSSIP,STATUS,POSTGRESQL", list);
  }

  public static Ports of(Member member) {
    return new Ports(
        member.port(), member.ringPort(), member.managementPort(), member.postgresPort());
  }

  /** Returns the ports on which the node itself listens. */
  public List<Integer> ofNode() {
    return List.of(protocol, gossip, http);
  }

  /** Returns the end of an entry in the list {@code regent.members}. */
  String asFields() {
    return equals(DEFAULT)
        ? ""
        : ", port = %d, ring-port = %d, management-port = %d, postgres-port = %d"
            .formatted(protocol, gossip, http, postgres);
  }
}
