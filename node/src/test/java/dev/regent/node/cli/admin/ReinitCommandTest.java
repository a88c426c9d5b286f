package dev.regent.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.cli.OrderedMember;
import dev.regent.node.cli.TypedCommand;
import dev.regent.node.http.ApiDocument;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** {@code regent reinit}, sent to a {@link OrderedMember}. */
class ReinitCommandTest {
  private static final String OLD = row("standby", "following p", "s_1");

  @TempDir Path folder;

  private OrderedMember member;

  @BeforeEach
  void start() throws IOException {
    member = new OrderedMember();
    member.before = OLD;
  }

  @AfterEach
  void stop() {
    member.close();
  }

  @Test
  void showsEachStepUntilTheNewCopyFollows() {
    member.after =
        List.of(
            row("none", "cloning", "s_1"),
            row("none", "cloning: 120 of 500 MB (24 %), about 9 s left", "s_1"),
            row("none", "cloning: 450 of 500 MB (90 %), about 1 s left", "s_1"),
            row("none", "PostgreSQL starts", "s_2"),
            row("standby", "following p", "s_2"));
    assertThat(member.exec(folder, "reinit", "s", "--yes"))
        .isEqualTo(
            new TypedCommand(
                0,
                """
                it is done
                s: cloning
                s: PostgreSQL starts
                s has a new copy, and follows the primary
                """,
                ""));
    assertThat(member.orders)
        .containsExactly("{\"order\":\"reinitialize\",\"member\":\"s\",\"force\":false}");
  }

  @Test
  void theJsonOutputMatchesTheApiDocument() throws IOException {
    member.after = List.of(row("standby", "following p", "s_2"));
    TypedCommand run = member.exec(folder, "reinit", "s", "--yes", "--json");
    ApiDocument.read().describes(new ObjectMapper().readTree(run.out()), "regent-reinit");
  }

  @Test
  void reinitFailsIfTheMemberKeepsItsOldCopy() {
    member.after = List.of(row("none", "cloning", "s_1"), OLD);
    TypedCommand run = member.exec(folder, "reinit", "s", "--yes", "--json");
    assertThat(run)
        .isEqualTo(
            new TypedCommand(
                1,
                "",
                "regent: s has kept its old copy: see the log of its node for the reason\n"));
  }

  @Test
  void reinitStopsWaitingWhenTheMemberBecomesThePrimary() {
    member.after = List.of(row("primary", "accepts clients", "s_2"));
    assertThat(member.exec(folder, "reinit", "s", "--yes", "--timeout", "5").out())
        .endsWith("s has a new copy, and is the primary\n");
    member.after = List.of(row("primary", "accepts clients", "s_1"));
    member.orders.clear();
    assertThat(member.exec(folder, "reinit", "s", "--yes", "--timeout", "5").err())
        .contains("s has kept its old copy");
  }

  @Test
  void aRejectionAndAnUnknownMemberAreReported() {
    member.answer = "{\"accepted\": false, \"reason\": \"nobody but s could take over from p\"}";
    assertThat(member.exec(folder, "reinit", "s", "--yes"))
        .isEqualTo(new TypedCommand(1, "", "regent: nobody but s could take over from p\n"));
    assertThat(member.exec(folder, "reinit", "x", "--yes").err()).contains("x is not a member");
    assertThat(member.orders).hasSize(1);
  }

  @Test
  void cancelSaysThatAMemberIsTooOld() {
    member.answer = "{\"accepted\": false, \"reason\": \"unknown order \\\"cancel-clone\\\"\"}";
    assertThat(member.exec(folder, "reinit", "s", "--cancel").err())
        .contains("this member's node is too old to cancel a clone");

    member.answer = "{\"accepted\": false, \"reason\": \"s does not answer\"}";
    assertThat(member.exec(folder, "reinit", "s", "--cancel").err())
        .isEqualTo("regent: s does not answer\n");

    member.before = "{\"member\": \"s\", \"reachable\": true}";
    assertThat(member.exec(folder, "reinit", "s", "--cancel").err())
        .contains("s is running but ignores the command", "too old", "Regent 0.7.0");
  }

  @Test
  @ResourceLock("System.in")
  void noCommandIsSentWithoutAConfirmation() {
    InputStream terminal = System.in;
    System.setIn(InputStream.nullInputStream());
    try {
      TypedCommand run = member.exec(folder, "reinit", "s");
      assertThat(run.status()).isEqualTo(2);
      assertThat(run.out()).contains("Type its name to confirm");
    } finally {
      System.setIn(terminal);
    }
    assertThat(member.orders).isEmpty();
  }

  private static String row(String role, String phase, String copy) {
    return "{\"member\": \"s\", \"role\": \"%s\", \"phase\": \"%s\", \"copy\": \"%s\"}"
        .formatted(role, phase, copy);
  }
}
