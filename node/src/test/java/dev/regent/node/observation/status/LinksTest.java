package dev.regent.node.observation.status;

import static dev.regent.node.observation.status.Statuses.A;
import static dev.regent.node.observation.status.Statuses.P;
import static dev.regent.node.observation.status.Statuses.S;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinksTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "only the arbiter still hears the primary,       20, 20, 0,  false, true",
    "the primary has just failed,                    1,  1,  0,  false, false",
    "the primary failed for both at the same time,   8,  8,  8,  false, false",
    "the primary failed after the link,              60, 60, 5,  true,  false",
    "the primary was stopped long after the link,    60, 60, 20, false, false",
    "the primary is starting and has contacted both, 60, 0,  0,  false, false"
  })
  void aLinkIsBrokenOnlyWhileAnotherMemberHearsFromTheSilentOne(
      String situation,
      int silence,
      long heardHere,
      long heardThere,
      boolean isLost,
      boolean isBroken) {
    MemberStatus standby =
        MemberStatusBuilder.from(Statuses.standby(Statuses.COPY_OF_S))
            .heardMillisAgo(Map.of("p", heardHere * 1000))
            .build();
    MemberStatus arbiter =
        MemberStatusBuilder.from(Statuses.arbiter())
            .heardMillisAgo(Map.of("p", heardThere * 1000))
            .unreachable(isLost ? Set.of(P) : Set.of())
            .build();
    Links links =
        new Links(
            S,
            new Answers(
                List.of(standby, arbiter), Map.of(P, Duration.ofSeconds(silence)), Map.of()));

    assertThat(links.cutOffFrom(P)).isEqualTo(isBroken ? List.of("s") : List.of());
    assertThat(links.cutOffFrom(A)).isEmpty();
  }
}
