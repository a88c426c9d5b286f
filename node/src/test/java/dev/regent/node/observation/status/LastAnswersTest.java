package dev.regent.node.observation.status;

import static dev.regent.node.observation.status.Statuses.A;
import static dev.regent.node.observation.status.Statuses.COPY_OF_S;
import static dev.regent.node.observation.status.Statuses.P;
import static dev.regent.node.observation.status.Statuses.S;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LastAnswersTest {
  private static final Set<MemberId> ALL = Set.of(P, S, A);
  private static final MemberStatus PRIMARY = Statuses.primary(true);
  private static final MemberStatus STANDBY = Statuses.standby(COPY_OF_S);

  private long now;
  private final LastAnswers answers = new LastAnswers(() -> now);

  private Answers after(int seconds, MemberStatus... fresh) {
    now += Duration.ofSeconds(seconds).toNanos();
    return answers.merge(List.of(fresh), ALL);
  }

  @Test
  void anAnswerThatIsMissedOnceChangesNothing() {
    after(0, PRIMARY, STANDBY, Statuses.arbiter());

    assertThat(after(1, STANDBY, Statuses.arbiter()).members()).contains(PRIMARY);
    assertThat(after(1, STANDBY, Statuses.arbiter()).silence()).isEmpty();
    assertThat(after(2, STANDBY, Statuses.arbiter()).silence())
        .isEqualTo(Map.of(P, Duration.ofSeconds(3)));
  }

  /** A primary that answers late during a handover must not appear to be serving. */
  @Test
  void anAnswerFromBeforeACommandIsNotReusedAfterIt() {
    after(0, PRIMARY, STANDBY, Statuses.arbiter());
    answers.invalidate();
    after(0, PRIMARY, STANDBY); // These answers were requested before the command.
    assertThat(after(1, STANDBY, Statuses.arbiter()).members()).doesNotContain(PRIMARY);

    after(1, PRIMARY, STANDBY, Statuses.arbiter());
    assertThat(after(1, STANDBY, Statuses.arbiter()).members()).contains(PRIMARY);
  }

  @Test
  void aMemberThatHasReturnedIsNotPresumedDownWhileGossipStillLacksIt() {
    answers.heard(S);
    answers.lost(Set.of(S));
    assertThat(answers.presumedDown()).containsExactly(S);

    answers.heard(S);
    assertThat(answers.presumedDown()).isEmpty();
    after(9, PRIMARY, STANDBY);
    after(9, PRIMARY);
    assertThat(answers.presumedDown()).isEmpty();
    after(2, PRIMARY);
    assertThat(answers.presumedDown()).containsExactly(S);
  }

  @Test
  void aMemberIsSilentSinceGossipLostIt() {
    after(0, PRIMARY, STANDBY, Statuses.arbiter());
    now += Duration.ofHours(1).toNanos();
    answers.lost(Set.of(P));

    Answers later = after(2, STANDBY, Statuses.arbiter());
    assertThat(later.members()).doesNotContain(PRIMARY);
    assertThat(later.silence()).isEqualTo(Map.of(P, Duration.ofSeconds(2)));
  }

  @Test
  void aMemberThatAnswersAgainIsNoLongerSilent() {
    answers.lost(Set.of(P));
    assertThat(after(1, PRIMARY, STANDBY, Statuses.arbiter()).silence()).isEmpty();
  }
}
