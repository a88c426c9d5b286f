package dev.regent.protocol.status;

import static dev.regent.protocol.status.ClusterStatus.text;

import dev.regent.protocol.status.ClusterStatus.Tone;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The clusters of an arbiter, those in trouble first: {@code GET /regent/clusters}.
 *
 * @param warning why this arbiter should not get more clusters, or should give some away
 * @param room for how many more there is room; empty while that is not known
 */
public record FleetStatus(List<Line> clusters, Optional<String> warning, Optional<Room> room) {
  /** Another version may leave out what this one knows. */
  public FleetStatus {
    clusters = clusters == null ? List.of() : List.copyOf(clusters);
    warning = warning == null ? Optional.empty() : warning;
    room = room == null ? Optional.empty() : room;
  }

  /** Before the arbiter has told anything. */
  public static final FleetStatus NOTHING =
      new FleetStatus(List.of(), Optional.empty(), Optional.empty());

  /** There is little room when less than this part of the present clusters fits. */
  private static final int LITTLE = 5;

  /** So many elections take two cores a second that are half as fast as {@code bench/fleet}'s. */
  private static final int ELECTIONS_A_SECOND = 1000;

  /** What the death of all primaries at once would cost, if that is a second or more. */
  public Optional<String> slowElections() {
    return clusters.size() < ELECTIONS_A_SECOND
        ? Optional.empty()
        : Optional.of(
            "if all %d primaries die at once, takeovers may take %d s longer than a single one"
                .formatted(clusters.size(), clusters.size() / ELECTIONS_A_SECOND));
  }

  /** Whether it is time to prepare another arbiter. */
  public boolean hasLittleRoom() {
    return room.filter(it -> it.clusters() * LITTLE < clusters.size()).isPresent();
  }

  /** What an operator has to mend, cluster by cluster, and then here. */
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
                        .orElse(line.known() ? "no primary" : "it may have a primary"),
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
                    "this arbiter takes no more clusters",
                    reason)));
    if (warning.isEmpty() && hasLittleRoom()) {
      findings.add(
          Finding.warning(
              ProblemCode.ARBITER_NEAR_CAPACITY,
              "this arbiter has " + room.orElseThrow(),
              "prepare another one, and give it some (regent arbiter move)"));
    }
    return findings;
  }

  /**
   * An estimate.
   *
   * @param clusters how many more
   * @param limit what they run out of first
   */
  public record Room(int clusters, String limit) {
    /** Another version may leave out what this one knows. */
    public Room {
      limit = text(limit);
    }

    /** In a sentence. */
    @Override
    public String toString() {
      return "room for about %d more clusters; they run out of %s first".formatted(clusters, limit);
    }
  }

  /**
   * A cluster in one line.
   *
   * @param cluster the name of its file
   * @param tone the worst of what is known of it
   * @param primary the member that accepts clients
   * @param commits whether commits survive the primary's loss
   * @param next who takes over, or what to do
   * @param page the address of its own page
   * @param epoch the primary's epoch; 0 if none is known
   * @param commitsTone good if commits are safe, warning if they are at risk, bad if they have
   *     stopped
   * @param code the cluster's most urgent problem, if any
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

    /** Another version may leave out what this one knows. */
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

    /** Whether the arbiter can tell that the cluster has a primary, or that it has none. */
    public boolean known() {
      return commitsTone != Tone.UNKNOWN;
    }
  }
}
