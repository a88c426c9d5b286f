package dev.regent.node.cli.command;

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
    NodeClient own = new NodeClient(settings);
    Optional<ClusterStatus> known = own.status();
    // Without TLS, members accept commands only from their own host.
    if (!settings.tls().enabled()) {
      return known.isEmpty() && host.equals(settings.me().host())
          ? Optional.empty() // The arbiter is not running, so the cluster does not depend on it.
          : send(own, me, host);
    }
    MemberHttp members = MemberHttp.ofOperator(settings);
    Optional<NodeClient> other =
        addresses(settings, known)
            .map(address -> NodeClient.to(address, members, settings))
            .filter(node -> node.status().isPresent())
            .findFirst();
    return other.isEmpty()
        ? Optional.of("no other member of the cluster answers at its management port")
        : send(other.get(), me, host);
  }

  private static Optional<String> send(NodeClient node, MemberId me, String host)
      throws InterruptedException {
    return node.sendUntilRecorded(
        new OperatorCommand.Move(me, host), told -> isAt(told, me, host), RECORDING_TIMEOUT);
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
                settings.others().stream()
                    .map(member -> MemberRow.address(member.host(), member.managementPort())));
  }

  private static boolean isAt(ClusterStatus told, MemberId me, String host) {
    return told.member(me.name()).filter(row -> row.host().equals(host)).isPresent();
  }
}
