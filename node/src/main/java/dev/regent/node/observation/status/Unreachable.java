package dev.regent.node.observation.status;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reports members that do not answer and broken links, with the cause that the evidence shows. */
record Unreachable(ClusterStatus status) {
  Stream<Finding> findings() {
    return Stream.concat(
        status.members().stream().flatMap(this::links).distinct(),
        UnreachableTime.of(status).stream().map(this::silent));
  }

  /** The finding is the same on every member, and for both directions. */
  private Stream<Finding> links(MemberRow member) {
    return member.cutOffFrom().stream()
        .map(
            other ->
                Finding.of(
                        ProblemCode.LINK_BROKEN,
                        Tone.WARNING,
                        "cannot reach each other, although both are running",
                        "",
                        "repair the route or the firewall between these two members. A restart does not help")
                    .on(inListOrder(member.member(), other)));
  }

  private List<String> inListOrder(String one, String other) {
    return status.members().stream()
        .map(MemberRow::member)
        .filter(name -> name.equals(one) || name.equals(other))
        .toList();
  }

  private Finding silent(MemberRow member) {
    String meaning =
        status.isRemote(member)
            ? "the primary's site is not affected"
            : "one more failure may stop the cluster";
    return Finding.of(
            ProblemCode.MEMBER_UNREACHABLE,
            Tone.WARNING,
            "does not answer",
            status.servingPrimary().isEmpty() ? "" : meaning,
            UnreachableTime.isLong(member) ? remedy(member) : "")
        .since(member.silentMillis())
        .on(List.of(member.member()));
  }

  private String remedy(MemberRow member) {
    if (!member.cutOffFrom().isEmpty()) {
      return "it is running, and other members reach it: repair its link to " + status.answeredBy();
    }
    List<MemberRow> silent = UnreachableTime.of(status);
    if (silent.size() > 1
        && silent.size() == status.members().size() - 1
        && silent.stream().allMatch(it -> it.portState().equals(Optional.of("unreachable")))) {
      return ("no other machine replies to %1$s, so %1$s may be cut off: check its own network first."
              + " Then run regent status on the others, or start them if they are off")
          .formatted(status.answeredBy());
    }
    return switch (member.portState().orElse("")) {
      case "refused" ->
          "its machine replies with \"Connection refused\", so its node is stopped: run systemctl"
              + " start regent there, or start its container. Read its log if it exits again";
      case "open" ->
          "it accepts connections, so its node is running but hangs, or its messages are lost or"
              + " rejected: read its log, and check the firewalls and the MTU on its network link";
      case "unreachable" ->
          "its machine does not reply to %s, so it is off or the network is down: start the"
                  .formatted(status.answeredBy())
              + " machine or container if it is off; otherwise run regent status there";
      default -> "start its node if it is stopped; otherwise check its log and its network";
    };
  }
}
