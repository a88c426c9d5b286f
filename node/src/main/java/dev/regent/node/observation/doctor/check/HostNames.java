package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.settings.NodeSettings.Hooks;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Checks that this member can resolve the host names of the other members and of its hooks. */
public record HostNames(CurrentMembers members, Supplier<Hooks> hooks) implements Check {
  @Override
  public List<Finding> findings() {
    Stream<Finding> ofMembers =
        members.others().stream()
            .flatMap(other -> ofMember(other.name().name(), other.host()).stream());
    Stream<Finding> ofHooks =
        hooks.get().hooks().values().stream()
            .filter(hook -> hook.matches("https?://.*"))
            .flatMap(hook -> host(hook).stream())
            .filter(host -> !resolves(host))
            .map(host -> finding(host, ""));
    return Stream.concat(ofMembers, ofHooks).distinct().toList();
  }

  /** The details name the member only if this one has no address for it, and cannot reach it. */
  private static Optional<Finding> ofMember(String member, String host) {
    AddressBook.Entry known = AddressBook.ofProcess().of(host);
    if (!known.failing()) {
      return Optional.empty();
    }
    return Optional.of(
        known.addresses().isEmpty()
            ? finding(host, "").withTarget(member)
            : finding(
                host, ", so Regent uses its last address, " + String.join(", ", known.texts())));
  }

  private static Finding finding(String host, String consequence) {
    return Finding.warning(
        ProblemCode.HOST_NOT_RESOLVED,
        "the host name %s cannot be resolved%s".formatted(host, consequence),
        "correct it in application.conf, or in this machine's DNS or /etc/hosts");
  }

  private static Optional<String> host(String hook) {
    try {
      return Optional.ofNullable(new URI(hook).getHost());
    } catch (URISyntaxException e) {
      // The exception quotes the URL, which may contain a token.
      throw new IllegalArgumentException("the URL of a hook in regent.hooks is not valid");
    }
  }

  private static boolean resolves(String host) {
    try {
      return InetAddress.getAllByName(host).length > 0;
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
