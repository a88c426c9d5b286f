package dev.regent.node.cli.view;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.LongerLease;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.NearMisses;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the members' near misses and a longer lease for {@code regent status}. */
final class NearMissLines {
  private final long leaseMillis;
  private final List<String> parts = new ArrayList<>();

  private NearMissLines(long leaseMillis) {
    this.leaseMillis = leaseMillis;
  }

  /** Returns a line for each member that had a lapse, a late renewal or a delay of half a lease. */
  static List<String> of(ClusterStatus status) {
    List<String> lines = new ArrayList<>();
    for (MemberRow member : status.members()) {
      member.longerLease().ifPresent(lease -> lines.add(describe(member, lease)));
      member
          .nearMisses()
          .map(new NearMissLines(status.leaseMillis())::describe)
          .filter(text -> !text.isEmpty())
          .ifPresent(
              text -> lines.add("near misses of %s in 24 h: %s".formatted(member.member(), text)));
    }
    return lines;
  }

  private static String describe(MemberRow member, LongerLease lease) {
    return String.format(
        Locale.ROOT,
        "lease of %s: %.1f s, because %s; it shrinks after a minute of calm",
        member.member(),
        lease.millis() / 1000.0,
        lease.reason());
  }

  private String describe(NearMisses day) {
    count(day.lapses(), "lease lapse");
    count(day.lateRenewals(), "late renewal");
    longest(day.longestPauseMillis(), "pause");
    longest(day.longestClockJumpMillis(), "clock jump");
    longest(day.longestRoundTripMillis(), "round trip");
    longest(day.longestFsyncMillis(), "fsync");
    return String.join(", ", parts);
  }

  private void count(long count, String what) {
    if (count > 0) {
      parts.add(count + " " + what + (count == 1 ? "" : "s"));
    }
  }

  private void longest(long millis, String what) {
    if (millis > leaseMillis / 2) {
      parts.add(String.format(Locale.ROOT, "longest %s %.1f s", what, millis / 1000.0));
    }
  }
}
