package dev.regent.node.cli.admin;

import dev.regent.node.cli.command.LocalNodeClient;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Asks a cluster to store this member's new address in the cluster state.
 *
 * <p>With TLS, the request is sent to another member, because this one could not report the result.
 * As soon as the new address is stored, the members stop answering this one at its old address.
 */
public final class MoveRequest {
  private static final Duration RECORDING_TIMEOUT = Duration.ofSeconds(30);

  private MoveRequest() {}

  /**
   * Sends the request and waits until the new address is in the cluster state.
   *
   * @return the reason why the member must stay at its old address, or empty if it may move
   */
  public static Optional<String> send(NodeSettings settings, String host)
      throws InterruptedException {
    MemberId me = settings.me().name();
    LocalNodeClient own = new LocalNodeClient(settings);
    Optional<ClusterStatus> known = own.status();
    // Without TLS, members accept commands only from their own host.
    if (!settings.tls().enabled()) {
      return known.isEmpty() && host.equals(settings.me().host())
          ? Optional.empty() // The arbiter is not running, so the cluster does not depend on it.
          : new RepeatedRequest(own, new CommandClient(settings))
              .send(
                  new OperatorCommand.Move(me, host),
                  told -> isAt(told, me, host),
                  RECORDING_TIMEOUT);
    }
    MemberHttp members = MemberHttp.ofOperator(settings);
    Optional<String> other =
        addresses(settings, known)
            .filter(address -> new LocalNodeClient(members, address).status().isPresent())
            .findFirst();
    return other.isEmpty()
        ? Optional.of("no other member of the cluster answers at its management port")
        : new RepeatedRequest(
                new LocalNodeClient(members, other.get()),
                CommandClient.to(other.get(), members, settings))
            .send(
                new OperatorCommand.Move(me, host),
                told -> isAt(told, me, host),
                RECORDING_TIMEOUT);
  }

  private static Stream<String> addresses(NodeSettings settings, Optional<ClusterStatus> known) {
    String me = settings.me().name().name();
    return known
        .map(
            told ->
                told.members().stream()
                    .filter(row -> !row.member().equals(me))
                    .flatMap(row -> row.managementAddress().stream()))
        .orElseGet(
            () ->
                settings.members().stream()
                    .filter(member -> !member.name().name().equals(me))
                    .map(member -> MemberRow.address(member.host(), member.managementPort())));
  }

  private static boolean isAt(ClusterStatus told, MemberId me, String host) {
    return told.member(me.name()).filter(row -> row.host().equals(host)).isPresent();
  }
}
