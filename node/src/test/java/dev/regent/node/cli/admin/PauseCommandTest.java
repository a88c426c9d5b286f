package dev.regent.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.TypedCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PauseCommandTest {

  /**
   * After both databases have exited, a standby accepts the command, but the old primary is elected
   * first.
   */
  @Test
  void resumeIsRepeatedUntilTheClusterIsNoLongerPaused(@TempDir Path folder) throws Exception {
    AtomicInteger orders = new AtomicInteger();
    try (FakeMember member = FakeMember.start()) {
      member.answers(
          "/regent/orders",
          200,
          order -> {
            orders.incrementAndGet();
            return "{\"accepted\": true, \"sentence\": \"s asks for votes\"}";
          });
      member.answers(
          "/regent/status",
          200,
          question -> "{\"clusterState\": {\"paused\": %s}}".formatted(orders.get() < 2));

      assertThat(member.exec(folder, "resume"))
          .isEqualTo(new TypedCommand(0, "resumed: failover is automatic again\n", ""));
    }
    assertThat(orders).as("accepted, given again, and once more when it is in force").hasValue(3);
  }

  @ParameterizedTest
  @CsvSource({"resume, false", "resume --ignore-other-site, true"})
  void onlyTheOptionOverridesTheWaitForAnotherSite(
      String words, boolean force, @TempDir Path folder) throws Exception {
    List<String> sent = new CopyOnWriteArrayList<>();
    try (FakeMember member = FakeMember.start()) {
      member.answers(
          "/regent/orders",
          200,
          order -> {
            sent.add(order);
            return "{\"accepted\": true, \"sentence\": \"not paused\"}";
          });
      member.answers("/regent/status", 200, question -> "{\"clusterState\": {\"paused\": false}}");

      assertThat(member.exec(folder, words.split(" ", -1)).status()).isZero();
    }
    assertThat(sent).isNotEmpty().allMatch(order -> order.contains("\"force\":" + force));
  }
}
