package dev.regent.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.core.decision.state.Effect;
import dev.regent.node.addon.api.Job;
import dev.regent.node.addon.api.MemberExtension;
import dev.regent.node.settings.AddOnSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.protocol.messages.Answer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class MemberAddOnsTest {
  @Test
  void aBackgroundJobRunsAgainAfterAFailureAndIsInterruptedAtTheEnd() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(2);
    CountDownLatch interrupted = new CountDownLatch(1);
    Job job =
        new Job(
            "testing",
            () -> {
              runs.countDown();
              if (runs.getCount() > 0) {
                throw new IOException("the first run fails");
              }
              try {
                new CountDownLatch(1).await();
              } finally {
                interrupted.countDown();
              }
            });
    MemberAddOns addOns =
        new MemberAddOns(
            List.of(
                new MemberExtension() {
                  @Override
                  public Map<Job, Duration> backgroundJobs() {
                    return Map.of(job, Duration.ZERO);
                  }
                }));

    addOns.startJobs();
    assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
    addOns.stopJobs();
    assertThat(interrupted.await(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void aRequestThatNoAddOnAnswersIsRejected() {
    assertThat(
            new MemberAddOns(List.of(MemberExtension.NONE))
                .answer(new Effect.CheckUpgrade(1, 18, false)))
        .isInstanceOf(Answer.Declined.class);
  }

  @Test
  void anAddOnsSettingsAreValidatedLikeAllOthers() {
    Config config = ConfigFactory.parseString("regent.sample { size = 3, sise = 4 }");

    assertThatThrownBy(
            () -> AddOnSettings.read(config, "sample", block -> block.integer("size", 1, 9)))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("unknown key, did you mean size?");
  }
}
