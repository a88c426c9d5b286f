package dev.regent.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.http.ApiDocument;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code regent add} and {@code regent remove}, sent to a {@link OrderedMember}. */
class MembershipCommandsTest {
  private static final String OTHERS = "{\"member\": \"p\"}, {\"member\": \"a\"}";

  @TempDir Path folder;

  private OrderedMember member;

  @BeforeEach
  void start() throws IOException {
    member = new OrderedMember();
    member.before = OTHERS;
  }

  @AfterEach
  void stop() {
    member.close();
  }

  @Test
  void addSendsTheMemberInTheNotationOfTheConfiguration() throws Exception {
    member.after = List.of(row("10.0.0.9:7355", ""));
    TypedCommand run = run("add", "d", "--host", "10.0.0.9", "--priority", "7", "--nosync");
    assertThat(run.status()).isZero();
    assertThat(run.out())
        .startsWith("d is a member\n")
        .contains("its node does not answer yet: start it now");
    assertThat(json(member.orders.getFirst()))
        .isEqualTo(
            json(
                """
                {"order": "add", "member": {"name": "d", "role": "data", "host": "10.0.0.9",
                 "port": 7355, "ring-port": 7356, "postgres-port": 5432, "management-port": 7626,
                 "priority": 7, "nosync": true}}
                """));
  }

  @Test
  void addWithWaitPrintsTheNewMembersProgress() throws Exception {
    member.after =
        List.of(
            row("10.0.0.9:1", ", \"phase\": \"no answer\""),
            row("10.0.0.9:1", ", \"reachable\": true, \"phase\": \"cloning\""),
            row("10.0.0.9:1", ", \"reachable\": true, \"phase\": \"following p\""),
            row("10.0.0.9:1", ", \"inSync\": true, \"ready\": true"));
    TypedCommand run = run("add", "d", "--host", "10.0.0.9", "--port", "1", "--wait");
    assertThat(run.out()).isEqualTo("d is a member\nd: cloning\nd: following p\nd is in sync\n");
    assertThat(run.status()).isZero();
    JsonNode told =
        json(run("add", "d", "--host", "10.0.0.9", "--port", "1", "--wait", "--json").out());
    assertThat(told).isEqualTo(json("{\"member\": \"d\", \"recorded\": true, \"ready\": true}"));
    ApiDocument.read().describes(told, "regent-add");
  }

  @Test
  void theWaitEndsIfTheNewMemberHasTakenOver() throws Exception {
    member.after = List.of(row("10.0.0.9:7355", ", \"role\": \"primary\", \"ready\": true"));
    assertThat(run("add", "d", "--host", "10.0.0.9", "--wait", "--timeout", "5").status()).isZero();
  }

  @Test
  void invalidArgumentsAreReportedBeforeAnyCommandIsSent() {
    assertThat(run("add", "d").err()).contains("--host");
    assertThat(run("add", "D!", "--host", "h").err()).contains("name", "a-z, 0-9");
    assertThat(run("add", "d", "--host", "a b").err()).contains("host");
    assertThat(run("add", "d", "--host", "h", "--port", "70000").err()).contains("port", "65535");
    assertThat(run("add", "d", "--host", "h", "--role", "king").err()).contains("data, arbiter");
    assertThat(run("add", "d", "--host", "h", "--role", "king").status()).isEqualTo(2);
    assertThat(member.orders).isEmpty();
  }

  @Test
  void aPermanentRejectionIsPrintedAndNotRetried() {
    member.answer =
        "{\"accepted\": false, \"reason\": \"a already uses that address\", \"passing\": false}";
    assertThat(run("add", "d", "--host", "h"))
        .isEqualTo(new TypedCommand(1, "", "regent: a already uses that address\n"));
    assertThat(run("remove", "a").err()).isEqualTo("regent: a already uses that address\n");
    assertThat(member.orders).hasSize(2);
  }

  @Test
  void removeWaitsUntilTheLeavingMemberIsGone() {
    member.before = row("h:1", "");
    member.after =
        List.of(
            row("h:1", ""),
            row("h:1", ", \"leaving\": true"),
            row("h:1", ", \"leaving\": true"),
            OTHERS);
    assertThat(run("remove", "d"))
        .isEqualTo(
            new TypedCommand(
                0,
                "removing d: commits and elections will no longer depend on it\nd is removed\n",
                ""));
  }

  @Test
  void removeFailsIfTheMemberIsStillListedAtTheTimeout() {
    member.before = row("h:1", "");
    member.after = List.of(row("h:1", ", \"leaving\": true"));
    TypedCommand run = run("remove", "d", "--timeout", "1");
    assertThat(run.status()).isOne();
    assertThat(run.err()).contains("accepted, but d is still a member after 1 s");
  }

  @Test
  void removeRejectsANonMember() {
    assertThat(run("remove", "dd"))
        .isEqualTo(
            new TypedCommand(
                1, "", "regent: dd is not a member: regent status lists the members\n"));
    assertThat(member.orders).isEmpty();
  }

  @Test
  void removeMustBeRunOnAnotherMember() {
    assertThat(run("remove", "p").err()).contains("run this command on another member");
    assertThat(member.orders).isEmpty();
  }

  private static String row(String address, String more) {
    return OTHERS + ", {\"member\": \"d\", \"address\": \"%s\"%s}".formatted(address, more);
  }

  private TypedCommand run(String... words) {
    return member.exec(folder, words);
  }

  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text);
  }
}
