package dev.regent.node.cli.view;

import dev.regent.node.disk.Bytes;
import dev.regent.protocol.status.CacheStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.util.List;

/** Formats how warm the standbys' caches are for {@code regent status}. */
final class CacheLines {
  private CacheLines() {}

  /** Returns a line for each standby that has compared its cache with the primary's hot set. */
  static List<String> of(ClusterStatus status) {
    return status.members().stream()
        .filter(MemberRow::isStandby)
        .flatMap(
            row -> row.cache().filter(it -> it.hotBytes() > 0).map(it -> line(row, it)).stream())
        .toList();
  }

  private static String line(MemberRow standby, CacheStatus cache) {
    return "cache of %s: %s, %d %% of the primary's %s%s"
        .formatted(
            standby.member(),
            cache.state(),
            cache.percent(),
            Bytes.compact(cache.hotBytes()),
            cache.targetBytes() < cache.hotBytes()
                ? "; its memory has space for " + Bytes.compact(cache.targetBytes())
                : "");
  }
}
