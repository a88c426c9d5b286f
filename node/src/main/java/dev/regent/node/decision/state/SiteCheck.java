package dev.regent.node.decision.state;

import dev.regent.protocol.values.MemberId;
import java.util.HashSet;
import java.util.Set;

/**
 * What this member has learned since its start about a forced promotion in another site.
 *
 * @param answered the members that have reported their cluster state
 * @param waived whether their answers are not needed, because this site was not down as a whole or
 *     an operator said so
 */
public record SiteCheck(Set<MemberId> answered, boolean waived) {
  static final SiteCheck NONE = new SiteCheck(Set.of(), false);
  public static final SiteCheck WAIVED = new SiteCheck(Set.of(), true);

  public SiteCheck {
    answered = Set.copyOf(answered);
  }

  public SiteCheck answeredBy(MemberId member) {
    Set<MemberId> all = new HashSet<>(answered);
    all.add(member);
    return new SiteCheck(all, waived);
  }
}
