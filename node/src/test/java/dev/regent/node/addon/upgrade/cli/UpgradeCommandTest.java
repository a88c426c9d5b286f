package dev.regent.node.addon.upgrade.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.upgrade.report.UpgradeReport;
import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.TypedCommand;
import dev.regent.node.http.ApiDocument;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code regent upgrade} with the local primary p, the standby s and the arbiter a. */
class UpgradeCommandTest {
  private static final Finding OBSTACLE =
      Finding.of(
          ProblemCode.UPGRADE_PACKAGES_MISSING,
          Tone.BAD,
          "PostgreSQL 19 is not installed here",
          "",
          "install it");
  private static final Finding NOTE =
      Finding.of(
          ProblemCode.UPGRADE_LOGICAL_SLOTS,
          Tone.WARNING,
          "slots are kept if they were read",
          "",
          "have them run");

  @TempDir Path folder;

  private final List<String> orders = new CopyOnWriteArrayList<>();
  private String answer = "{\"accepted\": true, \"sentence\": \"\"}";
  private Runnable onUpgrade = () -> {};
  private String postgres = "18.7";
  private String formerData = "";
  private String arbiterName = "a";
  private String standbyFindings = "";
  private Supplier<String> primarySlots = () -> "";
  private FakeMember own;
  private FakeMember other;
  private FakeMember arbiter;

  @BeforeEach
  void start() throws IOException {
    arbiter = FakeMember.start().answers("/regent/status", 200, question -> status());
    other = FakeMember.start().answers("/regent/status", 200, question -> status());
    own =
        FakeMember.start()
            .answers(
                "/regent/orders",
                200,
                order -> {
                  orders.add(order);
                  if (!order.contains("check")) {
                    onUpgrade.run();
                  }
                  return answer;
                })
            .answers("/regent/status", 200, question -> status());
  }

  @AfterEach
  void stop() {
    own.close();
    other.close();
    arbiter.close();
  }

  @Test
  void aReplacedMemberThatIsStillInTheConfigurationIsNoObstacle() {
    reports("19.0", "19.0", Optional.of(11_200L));
    arbiterName = "replacement";

    TypedCommand run = own.exec(folder, "upgrade", "--to", "19", "--check");

    assertThat(run.out()).startsWith("Nothing would stop an upgrade");
  }

  @Test
  void theCheckRehearsesOnTheStandbyAndEstimatesTheDowntime() {
    reports("19.0", "19.0", Optional.of(11_200L));

    TypedCommand run = own.exec(folder, "upgrade", "--to", "19", "--check");

    assertThat(run.err()).isEmpty();
    assertThat(run.out())
        .isEqualTo(
            """
            Nothing would stop an upgrade to PostgreSQL 19
            Clients would wait for about 12 s, mostly to restore the schema; the amount of data hardly matters
            """);
    assertThat(run.status()).isZero();
    assertThat(orders)
        .containsExactly(
            "{\"order\":\"check-upgrade\",\"member\":\"p\",\"version\":19,\"rehearse\":false}",
            "{\"order\":\"check-upgrade\",\"member\":\"s\",\"version\":19,\"rehearse\":true}");
  }

  @Test
  void theCheckPrintsObstaclesBeforeNotes() {
    reports("", "", Optional.empty(), NOTE, OBSTACLE);

    TypedCommand run = own.exec(folder, "upgrade", "--to", "19", "--check");

    assertThat(run.out())
        .isEqualTo(
            """
            p, s: PostgreSQL 19 is not installed here [UPGRADE_PACKAGES_MISSING]
                -> install it
            Notes:
            p, s: slots are kept if they were read [UPGRADE_LOGICAL_SLOTS]
                -> have them run
            Found 1 problem(s) to fix before an upgrade to PostgreSQL 19
            """);
    assertThat(run.status()).isEqualTo(1);
  }

  @Test
  void s16DivergedDataStopsTheUpgrade() {
    reports("19.0", "19.0", Optional.empty());
    standbyFindings =
        """
        {"code": "DATA_DIVERGED", "tone": "bad", "problem": "keeps its data", "meaning": "",
         "remedy": "", "members": ["s"], "details": {}}""";
    TypedCommand run = own.exec(folder, "upgrade", "--to", "19", "--check");
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).contains("s keeps diverged data", "regent reinit s");
    assertThat(run.status()).isEqualTo(1);
  }

  @Test
  void theNewVersionHasToBeTheSameOnAll() {
    reports("19.0", "19rc1", Optional.empty());
    assertThat(own.exec(folder, "upgrade", "--to", "19", "--check").out())
        .startsWith(
            "p, s: the new version differs: 19.0 on p, 19rc1 on s [UPGRADE_MINOR_VERSION]\n");
  }

  @Test
  void theJsonOutputMatchesTheApiDocument() throws IOException {
    reports("19.0", "19.0", Optional.of(11_200L), NOTE);
    TypedCommand run = own.exec(folder, "upgrade", "--to", "19", "--check", "--json");
    ApiDocument.read().describes(new ObjectMapper().readTree(run.out()), "regent-upgrade");
    assertThat(run.status()).isZero();
  }

  @Test
  void aMemberThatDoesNotStartTheCheckMakesItFail() {
    answer = "{\"accepted\": false, \"reason\": \"s does not answer\"}";
    TypedCommand run = own.exec(folder, "upgrade", "--to", "19", "--check");
    assertThat(run.out()).contains("it did not start the upgrade check: s does not answer");
    assertThat(run.status()).isEqualTo(1);
  }

  @Test
  void anInstalledOrUnknownVersionAndWrongOptionsAreRejected() {
    assertThat(own.exec(folder, "upgrade", "--to", "18", "--check"))
        .isEqualTo(new TypedCommand(1, "", "regent: p already runs PostgreSQL 18.7\n"));
    assertThat(own.exec(folder, "upgrade", "--to", "99", "--check").status()).isEqualTo(2);
    assertThat(own.exec(folder, "upgrade").status()).isEqualTo(2);
    assertThat(own.exec(folder, "upgrade", "--to", "19", "--accept-data-loss").status())
        .isEqualTo(2);
    assertThat(orders).isEmpty();
  }

  @Test
  void anUpgradeDoesNotStartIfTheCheckFindsAnObstacle() {
    reports("19.0", "19.0", Optional.empty(), OBSTACLE);
    assertThat(own.exec(folder, "upgrade", "--to", "19").status()).isEqualTo(1);
    assertThat(orders).hasSize(2).allMatch(order -> order.contains("check-upgrade"));
  }

  @Test
  void anUpgradeDoesNotStartIfAMemberDoesNotAnswer() {
    reports("19.0", "19.0", Optional.empty());
    arbiter.close();
    assertThat(own.exec(folder, "upgrade", "--to", "19").out())
        .startsWith("a: it does not answer: ");
    assertThat(orders).noneMatch(order -> order.contains("\"upgrade\""));
  }

  @Test
  void theCommandWaitsUntilTheNewVersionServes() throws IOException {
    reports("19.0", "19.0", Optional.empty());
    onUpgrade = () -> postgres = "19.0";

    TypedCommand run = own.exec(folder, "upgrade", "--to", "19", "--within", "60");

    assertThat(run.err()).isEmpty();
    assertThat(run.out())
        .contains("p serves clients with PostgreSQL 19.0")
        .contains("regent upgrade --back");
    assertThat(run.status()).isZero();
    assertThat(orders.getLast())
        .isEqualTo("{\"order\":\"upgrade\",\"version\":19,\"limitMillis\":60000}");
    postgres = "18.7";
    TypedCommand again = own.exec(folder, "upgrade", "--to", "19", "--json");
    ApiDocument.read().describes(new ObjectMapper().readTree(again.out()), "regent-upgrade-done");
  }

  @Test
  void aRejectedRollbackNamesTheReasonAndTheOptionThatForcesIt() {
    formerData = "\"s\"";
    other.answers("/regent/rollback", 200, asked -> "{\"logicalSlots\": []}");
    answer = "{\"accepted\": false, \"reason\": \"3 MB of WAL were written\"}";
    assertThat(own.exec(folder, "upgrade", "--back").err())
        .isEqualTo(
            "regent: 3 MB of WAL were written. To roll back anyway, add --accept-data-loss\n");
    assertThat(orders).containsOnly("{\"order\":\"undo-upgrade\",\"force\":false}");
  }

  @Test
  void finishSucceedsOnceNoMemberKeepsTheFormerData() {
    formerData = "\"s\"";
    onUpgrade = () -> formerData = "";
    assertThat(own.exec(folder, "upgrade", "--finish"))
        .isEqualTo(
            new TypedCommand(
                0, "the members are now deleting the data from before the upgrade\n", ""));
    assertThat(orders).containsOnly("{\"order\":\"finish-upgrade\"}");
  }

  @Test
  void noRollbackIsRequestedUnlessTheStandbyConfirmsThatItHasTheOldData() {
    formerData = "\"s\"";
    assertThat(own.exec(folder, "upgrade", "--back", "--accept-data-loss").err())
        .contains("nothing was changed", "s does not confirm");

    other.answers(
        "/regent/rollback",
        200,
        asked -> "{\"obstacle\": \"no data.former\", \"logicalSlots\": []}");
    TypedCommand run = own.exec(folder, "upgrade", "--back", "--accept-data-loss");

    assertThat(run.err()).contains("nothing was changed: s: no data.former");
    assertThat(run.status()).isEqualTo(1);
    assertThat(orders).isEmpty();
  }

  @Test
  void aRollbackNamesTheSlotsThatItDropsBeforeItStarts() {
    formerData = "\"s\"";
    answer = "{\"accepted\": false, \"reason\": \"rejected\"}";
    other.answers("/regent/rollback", 200, asked -> "{\"logicalSlots\": [\"cdc\"]}");

    own.answers(
        "/regent/rollback",
        200,
        asked -> "{\"logicalSlots\": [\"new\"], \"subscriptions\": [\"orders\"]}");

    assertThat(own.exec(folder, "upgrade", "--back").err())
        .contains("slots cdc, new", "subscriptions orders", "--accept-data-loss")
        .contains("written since the upgrade is lost");
    assertThat(orders).isEmpty();

    assertThat(own.exec(folder, "upgrade", "--back", "--accept-data-loss").out())
        .contains("slots cdc, new");
    assertThat(orders).containsOnly("{\"order\":\"undo-upgrade\",\"force\":true}");
  }

  @Test
  void aProblemIsIgnoredOnlyIfItsCodeIsNamed() {
    reports("19.0", "19.0", Optional.of(700_000L), OBSTACLE);
    String command = "upgrade --to 19 --check --ignore UPGRADE_PACKAGES_MISSING";
    TypedCommand run = own.exec(folder, command.split(" "));
    assertThat(run.out()).contains("about 700 s", "--within 1400", "Found 1 problem");
    assertThat(run.status()).isEqualTo(1);

    run = own.exec(folder, (command + " --within 1400").split(" "));

    assertThat(run.out()).contains("Ignored because of --ignore:\np, s: PostgreSQL 19 is not");
    assertThat(run.status()).isZero();
  }

  @Test
  void theCheckReportsAnUnfinishedUpgrade() {
    reports("19.0", "19.0", Optional.empty());
    formerData = "\"s\"";
    assertThat(own.exec(folder, "upgrade", "--to", "19", "--check").out())
        .contains("[UPGRADE_NOT_FINISHED]", "Found 1 problem");
  }

  @Test
  void theCheckWaitsForTheCopyOfAFailoverSlotAsTheUpgradeWould() {
    reports("19.0", "19.0", Optional.empty());
    AtomicInteger questions = new AtomicInteger();
    primarySlots = () -> slot(questions.incrementAndGet() < 12 ? "not-copied-yet" : "survives");

    TypedCommand run = own.exec(folder, "upgrade", "--to", "19", "--check");

    assertThat(run.out()).contains("waiting for a standby to copy", "Nothing would stop");
    assertThat(run.status()).isZero();
  }

  @Test
  void theCheckReportsAFailoverSlotThatIsNotCopiedInTime() {
    reports("19.0", "19.0", Optional.empty());
    primarySlots = () -> slot("not-copied-yet");
    Config impatient = ConfigFactory.parseString("regent.timing.handover = 1s");

    TypedCommand run = own.exec(folder, impatient, "upgrade", "--to", "19", "--check");

    assertThat(run.out()).contains("would lose them: cdc [UPGRADE_LOGICAL_SLOTS]");
    assertThat(run.status()).isEqualTo(1);
  }

  private static String slot(String state) {
    return "{\"slot\": \"cdc\", \"retainedBytes\": 0, \"state\": \"%s\"}".formatted(state);
  }

  private void reports(String ofP, String ofS, Optional<Long> outage, Finding... findings) {
    own.answers("/regent/upgrade", 200, asked -> report("p", ofP, Optional.empty(), findings));
    other.answers("/regent/upgrade", 200, asked -> report("s", ofS, outage, findings));
  }

  private static String report(
      String member, String version, Optional<Long> outage, Finding... findings) {
    try {
      List<Finding> here =
          List.of(findings).stream().map(each -> each.on(List.of(member))).toList();
      return PlainJson.mapper()
          .writeValueAsString(new UpgradeReport(member, 19, true, "", version, here, outage));
    } catch (JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  private String status() {
    return """
        {"members": [
          {"member": "p", "role": "primary", "reachable": true, "postgresPort": 5432, "postgres": "%s",
            "host": "127.0.0.1", "managementPort": %d, "ready": true, "phase": "primary", "slots": [%s]},
          {"member": "s", "role": "standby", "reachable": true, "inSync": true, "postgresPort": 5432, "postgres": "%s",
            "host": "127.0.0.1", "managementPort": %d, "findings": [%s]},
          {"member": "%s", "role": "arbiter", "reachable": true, "host": "127.0.0.1", "managementPort": %d}],
         "clusterState": {"epoch": 2, "inSync": [{"member": "s"}], "formerData": [%s]}}
        """
        .formatted(
            postgres,
            own.port(),
            primarySlots.get(),
            postgres,
            other.port(),
            standbyFindings,
            arbiterName,
            arbiter.port(),
            formerData);
  }
}
