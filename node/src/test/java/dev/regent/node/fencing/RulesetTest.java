package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RulesetTest {
  private static final Ruleset.Peers NOBODY = new Ruleset.Peers(List.of(), List.of());

  private final Ruleset rules = new Ruleset(5433, 0);

  @Test
  void addressesGoToTheSetOfTheirFamily() {
    String table =
        rules.table(
            new Ruleset.Peers(List.of("10.0.0.2", "fd00::2", "10.0.0.3"), List.of("10.0.0.3")),
            Optional.of("10.0.0.2"),
            true,
            true);
    assertThat(table)
        .contains("set peers4 { type ipv4_addr; elements = { 10.0.0.2, 10.0.0.3 } }")
        .contains("set peers6 { type ipv6_addr; elements = { fd00::2 } }")
        .contains("set older4 { type ipv4_addr; elements = { 10.0.0.3 } }")
        .contains("set detached4 { type ipv4_addr; elements = { 10.0.0.2 } }")
        .contains("set detached6 { type ipv6_addr; }")
        .contains("tcp dport 5433")
        .doesNotContain("5432");
  }

  @Test
  void closedByDefault() {
    assertThat(rules.table(NOBODY, Optional.empty(), false, false))
        .contains("set lease { type inet_service; flags timeout; }")
        .contains("set readers { type inet_service; }");
  }

  /** The delete comes first, so that the whole batch fails once the lease has expired. */
  @Test
  void extendingDeletesFirst() {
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
  void nobodyNewIsLetInAfterTheLimit() {
    assertThat(rules.table(NOBODY, Optional.empty(), false, false))
        .contains("set may_open { type inet_service; flags timeout; }")
        .doesNotContain("@may_open");
  }

  @Test
  void closingTakesOutBoth() {
    assertThat(rules.close())
        .isEqualTo(
            """
            flush set inet regent_5433 may_open
            flush set inet regent_5433 lease
            """);
  }

  @Test
  void otherPeersChangeNoClientAccess() {
    assertThat(
            rules.peers(
                new Ruleset.Peers(List.of("10.0.0.2", "fd00::2", "10.0.0.2"), List.of("fd00::2"))))
        .isEqualTo(
            """
            flush set inet regent_5433 peers4
            flush set inet regent_5433 peers6
            add element inet regent_5433 peers4 { 10.0.0.2 }
            add element inet regent_5433 peers6 { fd00::2 }
            flush set inet regent_5433 older4
            flush set inet regent_5433 older6
            add element inet regent_5433 older6 { fd00::2 }
            """);
  }

  @Test
  void listingsAreComparedWithoutWhatComesAndGoes() {
    String closed =
        """
        table inet regent {
        \tset lease {
        \t\ttype inet_service
        \t\tflags timeout
        \t}
        \tset peers4 {
        \t\ttype ipv4_addr
        \t\telements = { 10.0.0.2 }
        \t}
        }
        """;
    String open =
        closed.replace(
            "flags timeout\n", "flags timeout\n\t\telements = { 5432 timeout 1s expires 900ms }\n");
    assertThat(Ruleset.withoutElements(open)).isEqualTo(Ruleset.withoutElements(closed));
    String adopted = closed.replace("regent {", "regent { # progname nft");
    assertThat(Ruleset.withoutElements(adopted)).isEqualTo(Ruleset.withoutElements(closed));
    assertThat(Ruleset.withoutElements(closed.replace("0.2", "0.3")))
        .isNotEqualTo(Ruleset.withoutElements(closed));
  }
}
