package dev.regent.node.observation.doctor.comparison;

import dev.regent.node.observation.doctor.Report;
import java.util.List;
import java.util.Map;

/** Sample doctor reports of members. */
final class Answers {
  /** The time of the requests. The members answered a second later. */
  static final long ASKED = 1_000_000;

  private Answers() {}

  static TimedReport of(String member, String postgres, Map<String, String> settings) {
    return at(new Report(member, ASKED, postgres, settings, Map.of(), List.of()));
  }

  /** Returns the report of a data member with these software versions. */
  static TimedReport having(String member, Map<String, String> installed) {
    return at(new Report(member, ASKED, "17.9", Map.of(), installed, List.of()));
  }

  static TimedReport withClock(String member, long millis) {
    return at(new Report(member, millis, "", Map.of(), Map.of(), List.of()));
  }

  private static TimedReport at(Report report) {
    return new TimedReport(report, ASKED, ASKED + 1000);
  }
}
