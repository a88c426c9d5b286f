package dev.regent.node.observation.status;

import dev.regent.node.addresses.PathProbe.Port;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The members' answers to a status request.
 *
 * @param members the status of each member that answered now or very recently
 * @param silence how long each other member has been unreachable, if known
 * @param ports what new connections to the unreachable members found, if they have been tried
 */
public record Answers(
    List<MemberStatus> members, Map<MemberId, Duration> silence, Map<MemberId, Port> ports) {
  public Answers {
    members = List.copyOf(members);
    silence = Map.copyOf(silence);
    ports = Map.copyOf(ports);
  }
}
