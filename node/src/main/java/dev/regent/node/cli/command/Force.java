package dev.regent.node.cli.command;

import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The parts of a forced promotion that several commands need. */
public final class Force {
  /** Orders standbys by the end of their WAL. */
  public static final Comparator<MemberRow> BY_WAL =
      Comparator.comparing((MemberRow member) -> member.timeline().orElse(0))
          .thenComparing(member -> member.lsn().map(Lsn::parse).orElse(Lsn.ZERO));

  /**
   * Each forced promotion starts a new generation, which is the high part of an epoch number. The
   * generation is the number of minutes since this instant, so a later promotion gets a higher one,
   * no matter which member receives the command.
   */
  private static final Instant GENERATION_ORIGIN = Instant.parse("2026-01-01T00:00:00Z");

  private Force() {}

  /** Returns the command that promotes this member while the given members are powered off. */
  public static OperatorCommand promotion(String member, Set<String> off) {
    return new OperatorCommand.ForcePromotion(
        new MemberId(member),
        off.stream().map(MemberId::new).collect(Collectors.toSet()),
        Duration.between(GENERATION_ORIGIN, Instant.now()).toMinutes());
  }

  /** Returns the members that do not answer. The operator must confirm that they are off. */
  public static Set<String> silent(ClusterStatus status) {
    return status.members().stream()
        .filter(row -> !row.reachable())
        .map(MemberRow::member)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
