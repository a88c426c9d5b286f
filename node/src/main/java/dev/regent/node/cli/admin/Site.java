package dev.regent.node.cli.admin;

import dev.regent.node.cli.command.Force;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The site that {@code --site} names. One of its standbys is to become the primary. */
record Site(String name) {

  /**
   * Returns the reachable, promotable standby in this site that has the most WAL. A delayed standby
   * is chosen only if there is no other, because it would first have to replay its backlog.
   */
  Optional<String> standby(ClusterStatus status) {
    return status.members().stream()
        .filter(member -> member.site().equals(name))
        .filter(member -> member.isStandby() && !member.nosync() && member.lsn().isPresent())
        .max(
            Comparator.comparing((MemberRow member) -> member.damage().isEmpty())
                .thenComparing(member -> member.replayDelayMillis().isEmpty())
                .thenComparing(Force.BY_WAL))
        .map(MemberRow::member);
  }

  /**
   * Whether the cluster no longer depends on the old site: a primary accepts clients, and all
   * voters are in that primary's site. It does not matter whether a majority has stored the new
   * list of voters yet, because the new voters can finish storing it without the old site.
   */
  static boolean isIndependent(ClusterStatus status) {
    List<String> voters =
        status.clusterState().map(ClusterStatus.RecordedState::witnesses).orElse(List.of());
    return status.servingPrimary().isPresent()
        && voters.stream()
            .map(status::member)
            .flatMap(Optional::stream)
            .noneMatch(status::isRemote);
  }

  /** Returns the error message for the case that {@link #standby} finds no standby. */
  String objection(ClusterStatus status) {
    return status.members().stream().anyMatch(member -> member.site().equals(name))
        ? ("site %s has no reachable standby that can be promoted: run regent status"
                + " to see why")
            .formatted(name)
        : "no member is in site %s: regent status shows the sites".formatted(name);
  }
}
