package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Member;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Checks that a member with several addresses connects from the configured one, because the other
 * members' {@code pg_hba.conf} admits no other. libpq cannot choose its source address.
 *
 * @param configured this member's address; empty if it needs no check
 * @param route returns the source address for connections to a host
 */
public record SourceAddress(
    Supplier<Optional<InetAddress>> configured,
    Supplier<List<Member>> otherData,
    Function<String, Optional<InetAddress>> route)
    implements Check {

  @Override
  public List<Finding> findings() {
    return configured.get().stream()
        .flatMap(own -> otherData.get().stream().flatMap(other -> finding(own, other).stream()))
        .toList();
  }

  private Optional<Finding> finding(InetAddress own, Member other) {
    return route
        .apply(other.host())
        .filter(source -> !source.equals(own))
        .map(
            source ->
                Finding.warning(
                    ProblemCode.WRONG_SOURCE_ADDRESS,
                    "connects to %s from %s, but %1$s admits this member only from %3$s"
                        .formatted(other.name(), source.getHostAddress(), own.getHostAddress()),
                    "give this machine's route to %s the option src %s (see ip route)"
                        .formatted(other.host(), own.getHostAddress())));
  }
}
