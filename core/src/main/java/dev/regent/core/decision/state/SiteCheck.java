package dev.regent.core.decision.state;

import dev.regent.protocol.values.MemberId;
import java.util.HashSet;
import java.util.Set;

/**
 * The progress of the check, after this member's start, that no member in another site was promoted
 * by force meanwhile.
 *
 * @param answered the members that have reported their cluster state
 * @param waived whether the check is skipped, because some member of this site stayed up or because
 *     an operator ran {@code regent resume --ignore-other-site}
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
