package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.values.Marking;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RulesetTest {
  private final Ruleset rules = new Ruleset(5433, 0);

  @Test
  void rulesUseTheConfiguredPort() {
    assertThat(rules.table(true) + rules.marks().translation(Optional.empty()))
        .contains("tcp dport 5433", "tcp dport 38201")
        .doesNotContain("5432");
  }

  @Test
  void theRulesetAdmitsNoClientsByDefault() {
    assertThat(rules.table(false))
        .contains("set lease { type inet_service; flags timeout; }")
        .contains("set readers { type inet_service; }");
  }

  /** The delete comes first, so that the whole batch fails once the lease has expired. */
  @Test
  void extendingTheLeaseDeletesTheOldElementFirst() {
    assertThat(rules.extend(750))
        .isEqualTo(
            """
            delete element inet regent_5433 lease { 5433 }
            add element inet regent_5433 lease { 5433 timeout 750ms }
            """);
  }

  /** S10: a batch that was held up past the lease finds nothing to delete, and opens nothing. */
  @Test
  void blockedAccessOpensOnlyBeforeItsLimit() {
    assertThat(rules.prepare(700))
        .isEqualTo(
            """
            flush set inet regent_5433 may_open
            add element inet regent_5433 may_open { 5433 timeout 700ms }
            """);
    assertThat(rules.open(750))
        .isEqualTo(
            """
            delete element inet regent_5433 may_open { 5433 }
            add element inet regent_5433 lease { 5433 timeout 750ms }
            """);
  }

  @Test
  void theMayOpenSetAdmitsNoConnection() {
    assertThat(rules.table(false))
        .contains("set may_open { type inet_service; flags timeout; }")
        .doesNotContain("@may_open");
  }

  @Test
  void closingFlushesTheLeaseAndMayOpenSets() {
    assertThat(rules.close())
        .isEqualTo(
            """
            flush set inet regent_5433 may_open
            flush set inet regent_5433 lease
            """);
  }

  @Test
  void peersGoToTheSetsOfTheirFamilyAndChangeNoClientAccess() {
    assertThat(
            rules.peers(
                List.of(
                    new Fence.Peer(List.of("10.0.0.2", "fd00::2"), Marking.USUAL),
                    new Fence.Peer(List.of("10.0.0.2"), new Marking(true, true)),
                    new Fence.Peer(List.of("fd00::3"), new Marking(false, false)),
                    new Fence.Peer(List.of(), Marking.USUAL))))
        .isEqualTo(
            """
            flush set inet regent_5433 peers4
            flush set inet regent_5433 peers6
            add element inet regent_5433 peers4 { 10.0.0.2 }
            add element inet regent_5433 peers6 { fd00::2, fd00::3 }
            flush set inet regent_5433 unmarked4
            flush set inet regent_5433 unmarked6
            add element inet regent_5433 unmarked6 { fd00::3 }
            flush set inet regent_5433 reserved4
            flush set inet regent_5433 reserved6
            add element inet regent_5433 reserved4 { 10.0.0.2 }
            """);
  }

  @Test
  void listingsAreComparedWithoutTheirComments() {
    String listing = "table inet regent {\n\tset members4 {\n\t\tsize 65535\n\t}\n}\n";
    String commented =
        listing.replace("regent {", "regent { # progname nft").replace("535", "535\t# count 2");
    assertThat(Ruleset.normalized(commented)).isEqualTo(Ruleset.normalized(listing));
    assertThat(Ruleset.normalized(listing.replace("65535", "1")))
        .isNotEqualTo(Ruleset.normalized(listing));
  }
}
