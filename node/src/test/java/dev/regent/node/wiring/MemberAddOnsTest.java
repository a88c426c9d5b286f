package dev.regent.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.core.decision.state.Effect;
import dev.regent.node.api.MemberExtension;
import dev.regent.node.settings.AddOnSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.protocol.messages.Answer;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberAddOnsTest {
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
