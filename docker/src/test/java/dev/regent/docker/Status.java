package dev.regent.docker;

import dev.regent.protocol.status.MemberRow;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The status of the members that answer, as any observer reads it, with this cluster's members. */
public record Status(dev.regent.playground.cluster.Status all) {
  long epoch() {
    return all.epoch();
  }

  /** Returns the primary that the cluster state names. */
  Optional<Member> primary() {
    return all.primary().map(Member::named);
  }

  /** Returns the in-sync standbys that the cluster state names. */
  Set<Member> inSync() {
    return members(all.inSync());
  }

  /** The voters. */
  Set<Member> witnesses() {
    return members(all.witnesses());
  }

  boolean paused() {
    return all.paused();
  }

  private static Set<Member> members(Set<String> names) {
    return names.stream().map(Member::named).collect(Collectors.toSet());
  }

  boolean has(Member member, String role) {
    return row(member).map(row -> row.role().equals(role)).orElse(false);
  }

  /** Whether clients can write on this member. */
  public boolean serves(Member member) {
    return all.serves(member.service());
  }

  long primariesServing() {
    return all.primariesServing();
  }

  /** Whether the member serves clients with a lease that no load or delay has lengthened. */
  boolean hasConfiguredLease(Member member) {
    return serves(member) && row(member).flatMap(MemberRow::longerLease).isEmpty();
  }

  /** Whether the member has set its old data directory aside. */
  boolean keepsData(Member member) {
    return all.keepsData(member.service());
  }

  Optional<MemberRow> row(Member member) {
    return all.row(member.service());
  }

  /** One primary serves clients, and every other data member streams and is recorded as in sync. */
  boolean redundant(Profile profile) {
    return primary()
        .filter(this::serves)
        .filter(serving -> profile.dataBut(serving).stream().allMatch(this::isInSync))
        .isPresent();
  }

  private boolean isInSync(Member standby) {
    return all.canTakeOver(standby.service())
        && row(standby).filter(row -> row.lagBytes().isPresent()).isPresent();
  }
}
