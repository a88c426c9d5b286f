package dev.regent.node.addon.pooler.polling;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class KnownMembersTest {
  private static final Endpoint FIRST = Endpoint.parse("10.0.0.1");
  private static final Endpoint SECOND = Endpoint.parse("10.0.0.2");
  private static final Endpoint THIRD = Endpoint.parse("10.0.0.3");

  /** The second member's address for this pooler. */
  private static final Endpoint ALIAS = Endpoint.parse("db.example:15432:17626");

  @Test
  void newMembersAreAskedAndRemovedOnesAreNot() {
    KnownMembers known = KnownMembers.of(List.of(FIRST, SECOND)).withOwnAddress(SECOND, SECOND);
    assertThat(known.watched()).containsExactly(FIRST, SECOND);
    assertThat(known.withReported(List.of(FIRST, SECOND, THIRD)).watched())
        .containsExactly(FIRST, SECOND, THIRD);
    assertThat(known.withReported(List.of(FIRST, THIRD)).watched()).containsExactly(FIRST, THIRD);
  }

  /** Otherwise a pooler outside the members' network could no longer reach them. */
  @Test
  void aMemberIsAskedOnceByTheOperatorsAddress() {
    KnownMembers known = KnownMembers.of(List.of(FIRST, ALIAS)).withOwnAddress(ALIAS, SECOND);
    assertThat(known.withReported(List.of(FIRST, SECOND)).watched()).containsExactly(FIRST, ALIAS);
    assertThat(known.withReported(List.of(FIRST, THIRD)).watched()).containsExactly(FIRST, THIRD);
  }

  @Test
  void aStandbysListAddsMembersUntilThePrimaryHasReported() {
    KnownMembers known =
        KnownMembers.of(List.of(FIRST))
            .withOwnAddress(FIRST, FIRST)
            .withCandidates(List.of(SECOND, THIRD));
    assertThat(known.watched()).containsExactly(FIRST, SECOND, THIRD);
    assertThat(known.withReported(List.of(FIRST, SECOND)).withCandidates(List.of(THIRD)).watched())
        .containsExactly(FIRST, SECOND);
  }

  /** The host may not have been added yet, or may be down. */
  @Test
  void anAddressThatHasNeverAnsweredIsStillPolled() {
    KnownMembers known =
        KnownMembers.of(List.of(FIRST, ALIAS)).withReported(List.of(FIRST, SECOND));
    assertThat(known.watched()).containsExactly(FIRST, ALIAS, SECOND);
  }
}
