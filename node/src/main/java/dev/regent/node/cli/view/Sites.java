package dev.regent.node.cli.view;

import dev.regent.node.disk.Bytes;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Describes a cluster's sites, and the replication lag of the remote ones. */
record Sites(ClusterStatus status) {
  private static final String NONE = "-";

  boolean areSeveral() {
    return status.members().stream().map(MemberRow::site).distinct().count() > 1;
  }

  /** Inserts the site after the member's name in a table row, if there are several sites. */
  List<String> with(String site, List<String> cells) {
    if (!areSeveral()) {
      return cells;
    }
    List<String> all = new ArrayList<>(cells);
    all.add(1, site.isEmpty() ? NONE : site);
    return all;
  }

  /** Counts the members in the primary's site, which are the only ones that can vote. */
  long voting() {
    return status.members().stream().filter(member -> !status.isRemote(member)).count();
  }

  /**
   * Returns a line for each remote site that has a data member. The line names the site's standby
   * with the least lag.
   */
  List<String> lags() {
    return status.members().stream()
        .filter(member -> status.isRemote(member) && member.postgresPort().isPresent())
        .map(MemberRow::site)
        .distinct()
        .map(site -> "site %s: %s".formatted(site.isEmpty() ? NONE : site, lag(site)))
        .toList();
  }

  private String lag(String site) {
    Optional<MemberRow> closest =
        status.members().stream()
            .filter(member -> member.site().equals(site) && member.lagBytes().isPresent())
            .min(Comparator.comparing(member -> member.lagBytes().orElseThrow()));
    return closest
        .map(
            member ->
                "%s follows, %s behind"
                    .formatted(member.member(), Bytes.compact(member.lagBytes().orElseThrow())))
        .orElse("no standby there is following the primary");
  }
}
