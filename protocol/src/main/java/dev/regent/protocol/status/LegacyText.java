package dev.regent.protocol.status;

import static java.util.Map.entry;

import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.values.Shortfall;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Translates between codes and the texts of Regent 0.3.0 and earlier. Those versions send no codes,
 * and they recognize phases and problems by their first words. No other class matches on a message.
 */
public final class LegacyText {
  /** The text for a cluster's commits if it is unknown whether the primary is running. */
  public static final String COMMITS_UNKNOWN = "not known here";

  /** The text in a shared arbiter's status for commits that survive the loss of the primary. */
  public static final String COMMITS_SAFE = "safe";

  /** Maps the start of a phase text to its code. The first prefix that matches applies. */
  private static final List<Map.Entry<String, PhaseCode>> PHASES =
      List.of(
          entry("starting", PhaseCode.STARTING),
          entry("voting", PhaseCode.VOTING),
          entry("following", PhaseCode.FOLLOWING),
          entry("has no primary to follow", PhaseCode.WAITING_FOR_PRIMARY),
          entry("no data yet", PhaseCode.NO_DATA),
          entry("PostgreSQL starts", PhaseCode.POSTGRES_STARTING),
          entry("PostgreSQL is being restarted", PhaseCode.POSTGRES_STARTING),
          entry("PostgreSQL is down", PhaseCode.POSTGRES_DOWN),
          entry("stopping PostgreSQL, to rewind", PhaseCode.REWINDING),
          entry("rewinding", PhaseCode.REWINDING),
          entry("stopping PostgreSQL, to clone", PhaseCode.CLONING),
          entry("cloning", PhaseCode.CLONING),
          entry("candidate", PhaseCode.CANDIDATE),
          entry("elected", PhaseCode.ELECTED),
          entry("disconnects", PhaseCode.DETACHING),
          entry("promoting", PhaseCode.PROMOTING),
          entry("accepts clients", PhaseCode.ACCEPTING_CLIENTS),
          entry("lets clients in, but ", PhaseCode.DEGRADED),
          entry("blocks clients: ", PhaseCode.BLOCKING_CLIENTS),
          entry("handing over", PhaseCode.HANDING_OVER),
          entry("upgrading", PhaseCode.UPGRADING),
          entry("going back", PhaseCode.ROLLING_BACK),
          entry("demoting", PhaseCode.DEMOTING),
          entry("stopping", PhaseCode.STOPPING),
          entry("no answer", PhaseCode.UNREACHABLE));

  private static final Map<ProblemCode, String> TROUBLES =
      Map.of(
          ProblemCode.DISK_ALMOST_FULL, "disk almost full",
          ProblemCode.POSTGRES_START_FAILED, "PostgreSQL does not start",
          ProblemCode.CLONE_FAILED, "cannot be cloned",
          ProblemCode.INITDB_FAILED, "cannot create the cluster's database",
          ProblemCode.STANDBY_NOT_STREAMING, "receives no WAL from the primary",
          ProblemCode.WITNESS_WRITE_FAILED, "cannot write");

  private static final String PRIMARY_DATA_MISSING = "the recorded primary had copy";

  private LegacyText() {}

  /** Returns the code of a phase that arrived without one. */
  public static PhaseCode phaseCode(String phase) {
    return PHASES.stream()
        .filter(known -> phase.startsWith(known.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(PhaseCode.UNKNOWN);
  }

  /** Returns the findings of a member that sent only the text {@code trouble}. */
  public static List<Finding> findings(String trouble) {
    if (trouble.isEmpty()) {
      return List.of();
    }
    ProblemCode code = problemCode(trouble);
    String remedy = code == ProblemCode.UNCLASSIFIED ? "" : "run regent explain " + code;
    return List.of(Finding.warning(code, trouble, remedy));
  }

  private static ProblemCode problemCode(String trouble) {
    return TROUBLES.entrySet().stream()
        .filter(known -> trouble.startsWith(known.getValue()))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(
            trouble.startsWith(PRIMARY_DATA_MISSING)
                ? ProblemCode.PRIMARY_DATA_MISSING
                : ProblemCode.UNCLASSIFIED);
  }

  /**
   * Returns a finding as a part of the text {@code trouble}. The text begins with the words that
   * earlier versions match on, even if the finding's message no longer does.
   */
  public static String trouble(Finding finding) {
    String problem = finding.problem();
    return switch (finding.code()) {
      // Include the remedy, because earlier versions have none of their own for these problems.
      case LOGIN_FAILED, SETTINGS_REJECTED -> problem + ": " + finding.remedy();
      default ->
          Optional.ofNullable(TROUBLES.get(finding.code()))
              .filter(prefix -> !problem.startsWith(prefix))
              .map(prefix -> prefix + ": " + problem)
              .orElse(problem);
    };
  }

  /** Derives {@code commitsTone} for a cluster whose shared arbiter is too old to send it. */
  static Tone commitsTone(String commits, boolean hasPrimary) {
    if (hasPrimary) {
      return commits.equals(COMMITS_SAFE) ? Tone.GOOD : Tone.WARNING;
    }
    return commits.equals(COMMITS_UNKNOWN) ? Tone.UNKNOWN : Tone.BAD;
  }

  /** Returns the shortfall of a rejection from Regent 0.4.0 or earlier, which sends none. */
  public static Shortfall shortfall(String rejection) {
    if (rejection.contains(" has yet to replay ")) {
      return Shortfall.REPLAY;
    }
    return rejection.contains(" does not stream from ") ? Shortfall.STREAM : Shortfall.NONE;
  }
}
