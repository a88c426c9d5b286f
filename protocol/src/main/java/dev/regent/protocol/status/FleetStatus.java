package dev.regent.protocol.status;

import static dev.regent.protocol.status.ClusterStatus.text;

import dev.regent.protocol.status.ClusterStatus.Tone;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The clusters of a shared arbiter, those with problems first: {@code GET /regent/clusters}.
 *
 * @param warning present if this arbiter is overloaded. The operator should then add no more
 *     clusters to it, or move some to another arbiter
 * @param room the arbiter's remaining capacity; empty until that has been estimated
 */
public record FleetStatus(List<Line> clusters, Optional<String> warning, Optional<Capacity> room) {
  /** Fills in the fields that another version does not send. */
  public FleetStatus {
    clusters = clusters == null ? List.of() : List.copyOf(clusters);
    warning = warning == null ? Optional.empty() : warning;
    room = room == null ? Optional.empty() : room;
  }

  /** The status before the arbiter's first report. */
  public static final FleetStatus NOTHING =
      new FleetStatus(List.of(), Optional.empty(), Optional.empty());

  /**
   * Capacity is low when the arbiter can take fewer additional clusters than one fifth of the
   * number that it serves now.
   */
  private static final int LOW_CAPACITY_DIVISOR = 5;

  /**
   * How many elections a shared arbiter handles per second. The estimate assumes two cores with
   * half the speed of those on which {@code bench/fleet} was measured.
   */
  private static final int ELECTIONS_A_SECOND = 1000;

  /** Estimates the extra delay if all primaries fail at once; empty if it is under a second. */
  public Optional<String> slowElections() {
    return clusters.size() < ELECTIONS_A_SECOND
        ? Optional.empty()
        : Optional.of(
            "if all %d primaries fail at once, failovers may take %d s longer than a single one"
                .formatted(clusters.size(), clusters.size() / ELECTIONS_A_SECOND));
  }

  /** Whether it is time to prepare another arbiter. */
  public boolean hasLowCapacity() {
    return room.filter(it -> it.clusters() * LOW_CAPACITY_DIVISOR < clusters.size()).isPresent();
  }

  /** Returns the problems of each cluster, followed by those of the arbiter itself. */
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    for (Line line : clusters) {
      if (line.tone() != Tone.GOOD) {
        findings.add(
            Finding.of(
                    line.code().orElse(ProblemCode.UNCLASSIFIED),
                    line.tone(),
                    line.primary()
                        .map(it -> it + " is primary")
                        .orElse(line.known() ? "no primary" : "the primary is unknown"),
                    line.commits(),
                    line.next())
                .on(List.of(line.cluster())));
      }
    }
    warning.ifPresent(
        reason ->
            findings.add(
                Finding.warning(
                    ProblemCode.ARBITER_OVERLOADED,
                    "this arbiter accepts no more clusters",
                    reason)));
    if (warning.isEmpty() && hasLowCapacity()) {
      findings.add(
          Finding.warning(
              ProblemCode.ARBITER_NEAR_CAPACITY,
              "this arbiter has " + room.orElseThrow(),
              "set up another arbiter, and move some clusters to it with regent arbiter move"));
    }
    return findings;
  }

  /**
   * The estimated remaining capacity.
   *
   * @param clusters how many more clusters fit
   * @param limit the resource that runs out first
   */
  public record Capacity(int clusters, String limit) {
    /** Fills in the fields that another version does not send. */
    public Capacity {
      limit = text(limit);
    }

    @Override
    public String toString() {
      return "capacity for about %d more clusters; the limit is %s".formatted(clusters, limit);
    }
  }

  /**
   * The summary of one cluster.
   *
   * @param cluster the name of its configuration file
   * @param tone the severity of its worst problem
   * @param primary the member that accepts clients
   * @param commits whether commits survive the loss of the primary
   * @param next which standby would take over, or what to do
   * @param page the address of its web UI
   * @param epoch the primary's epoch; 0 if unknown
   * @param commitsTone good if commits are safe, warning if they are at risk, bad if they have
   *     stopped
   * @param code its most urgent problem, if any
   */
  public record Line(
      String cluster,
      Tone tone,
      Optional<String> primary,
      String commits,
      String next,
      String page,
      long epoch,
      Tone commitsTone,
      Optional<ProblemCode> code) {

    /** Fills in the fields that another version does not send. */
    public Line {
      cluster = text(cluster);
      tone = tone == null ? Tone.UNKNOWN : tone;
      primary = primary == null ? Optional.empty() : primary;
      commits = text(commits);
      next = text(next);
      page = text(page);
      commitsTone =
          commitsTone == null ? LegacyText.commitsTone(commits, primary.isPresent()) : commitsTone;
      code = code == null ? Optional.empty() : code;
    }

    /** Whether the arbiter can tell if the cluster has a primary or not. */
    public boolean known() {
      return commitsTone != Tone.UNKNOWN;
    }
  }
}
