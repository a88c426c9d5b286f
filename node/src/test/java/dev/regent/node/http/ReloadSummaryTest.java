package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.SettingChange;
import dev.regent.protocol.messages.SettingChange.Result;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReloadSummaryTest {
  private static final MemberId P = new MemberId("p");
  private static final MemberId S = new MemberId("s");
  private static final MemberId A = new MemberId("a");

  private static Answer read(Map<String, String> shared) {
    return new Answer.SettingsRead(List.of(), shared);
  }

  @Test
  void theSummaryNamesDifferingSettingsAndMembersThatDidNotAnswer() {
    Map<MemberId, Answer> answers =
        Map.of(
            P, read(Map.of("postgres.settings.work_mem", "7MB", "replication.strict", "false")),
            S, read(Map.of("replication.strict", "false")));

    assertThat(ReloadSummary.of(List.of(P, S, A), answers))
        .isEqualTo(
            new Answer.SettingsRead(
                List.of(
                    new SettingChange(
                        A,
                        "",
                        "",
                        Result.REFUSED,
                        "it did not answer in time: run regent reload again to see its settings"),
                    new SettingChange(P, "postgres.settings.work_mem", "7MB", Result.DIFFERS, ""),
                    new SettingChange(S, "postgres.settings.work_mem", "", Result.DIFFERS, "")),
                Map.of()));
  }

  /** An arbiter has no database, and so nothing in common with the others. */
  @Test
  void settingsThatAnArbiterLacksAreNotDifferences() {
    Map<MemberId, Answer> answers =
        Map.of(P, read(Map.of("replication.strict", "false")), A, read(Map.of()));

    assertThat(ReloadSummary.of(List.of(P, A), answers))
        .isEqualTo(new Answer.SettingsRead(List.of(), Map.of()));
  }
}
