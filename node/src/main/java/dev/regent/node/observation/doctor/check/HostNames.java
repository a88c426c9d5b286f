package dev.regent.node.observation.doctor.check;

import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.observation.doctor.Check;
import dev.regent.node.settings.NodeSettings.Hooks;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Checks that this member can resolve the host names of the other members and of its hooks. */
public record HostNames(CurrentMembers members, Hooks hooks) implements Check {
  @Override
  public List<Finding> findings() {
    return Stream.concat(
            members.others().stream().map(other -> other.host()),
            hooks.hooks().values().stream()
                .filter(hook -> hook.matches("https?://.*"))
                .map(hook -> URI.create(hook).getHost())
                .filter(Objects::nonNull))
        .distinct()
        .filter(host -> !resolves(host))
        .map(
            host ->
                Finding.warning(
                    ProblemCode.HOST_NOT_RESOLVED,
                    "the host name %s cannot be resolved".formatted(host),
                    "correct it in application.conf, or in this machine's DNS or /etc/hosts"))
        .toList();
  }

  private static boolean resolves(String host) {
    try {
      return InetAddress.getAllByName(host).length > 0;
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
