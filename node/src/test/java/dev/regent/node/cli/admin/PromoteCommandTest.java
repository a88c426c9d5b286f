package dev.regent.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.TypedCommand;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Only the member p is running; s and a do not answer. */
class PromoteCommandTest {
  private final List<String> orders = new ArrayList<>();

  @TempDir Path folder;

  private BooleanSupplier othersAnswer = () -> false;

  /** Promotes p with these settings. The member then reports this state. */
  private TypedCommand promoting(String settings, String state, String... off) throws Exception {
    try (FakeMember member = FakeMember.start()) {
      member.answers(
          "/regent/orders",
          200,
          order -> {
            orders.add(order);
            return "{\"accepted\": true, \"sentence\": \"p is promoted for epoch 7:1\"}";
          });
      member.answers(
          "/regent/status",
          200,
          question ->
              """
              {"clusterState": {"primary": "p"}, "members": [
                {"member": "p", "reachable": true, "role": %s},
                {"member": "s", "reachable": %2$s}, {"member": "a", "reachable": %2$s}]}
              """
                  .formatted(
                      orders.isEmpty() ? "\"standby\"" : state, othersAnswer.getAsBoolean()));
      List<String> words = new ArrayList<>(List.of("promote", "--accept-data-loss", "p"));
      words.addAll(List.of(off));
      return member.exec(folder, ConfigFactory.parseString(settings), words.toArray(String[]::new));
    }
  }

  /** This is the situation of a lone primary whose data directory was replaced. */
  @Test
  @ResourceLock("System.in")
  void anEmptyListConfirmsThePromotionWhenAllMembersAnswer() throws Exception {
    othersAnswer = () -> true;
    String promoted = "\"primary\", \"ready\": true";
    InputStream terminal = System.in;
    System.setIn(InputStream.nullInputStream());
    try {
      TypedCommand run = promoting("", promoted);
      assertThat(run.out()).contains("All members answer", "type its name");
      assertThat(run.err()).contains("confirm with --off ''");
    } finally {
      System.setIn(terminal);
    }
    assertThat(orders).isEmpty();
    assertThat(promoting("", promoted, "--off", "").status()).isZero();
  }

  @Test
  @ResourceLock("System.in")
  void thePromptNamesMembersThatTheStatusStillShowedAsReachable() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    othersAnswer = () -> requests.incrementAndGet() <= 3;
    InputStream terminal = System.in;
    System.setIn(new ByteArrayInputStream("s a\n".getBytes(StandardCharsets.UTF_8)));
    try {
      TypedCommand run = promoting("", "\"primary\", \"ready\": true");
      assertThat(run.out()).contains("These members do not answer: a, s");
      assertThat(run.status()).isZero();
    } finally {
      System.setIn(terminal);
    }
  }

  @Test
  void promoteSucceedsWhenThePrimaryAcceptsClients() throws Exception {
    TypedCommand run = promoting("", "\"primary\", \"ready\": true", "--off", "s,a");
    assertThat(run)
        .isEqualTo(
            new TypedCommand(
                0, "p is promoted for epoch 7:1\np is now primary and accepts clients\n", ""));
    assertThat(orders.getFirst()).contains("force-promotion", "\"s\"", "\"a\"");
  }

  @Test
  void inStrictModePromoteSucceedsAndReportsThatClientsAreBlocked() throws Exception {
    TypedCommand run =
        promoting(
            "regent.replication.strict = true", "\"primary\", \"ready\": false", "--off", "s,a");
    assertThat(run.status()).isZero();
    assertThat(run.out())
        .contains("p is now primary, but blocks clients until a standby is in sync");
  }

  @Test
  void theMembersConfirmedAsOffMustBeThoseThatDoNotAnswer() throws Exception {
    TypedCommand run = promoting("", "\"primary\"", "--off", "s");
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("confirmed as off: s; not answering: a, s");
    assertThat(orders).isEmpty();
  }
}
