package dev.regent.node.network.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.core.report.Change;
import dev.regent.node.http.ApiDocument;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.cluster.ClusterSettings;
import dev.regent.node.settings.cluster.ClusterSettingsFile;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.messages.SettingValue;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Voters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes cluster settings on three members that have real files and a simulated network. */
class SettingsCommandTest {
  private static final String KEY = "postgres.settings.work_mem";
  private static final MemberList MEMBERS = SettingsReader.read(Statuses.config(1)).memberList();
  private static final MemberId ONE = MEMBERS.names(Role.DATA).get(0);
  private static final MemberId TWO = MEMBERS.names(Role.DATA).get(1);
  private static final MemberId ARBITER = MEMBERS.names(Role.ARBITER).getFirst();

  @TempDir Path folder;
  private final Map<MemberId, SettingsReplica> replicas = new HashMap<>();
  private final List<Change> history = new ArrayList<>();
  private final Set<MemberId> down = new HashSet<>();
  private final Set<MemberId> released = new HashSet<>();
  private final Map<MemberId, Answer> objections = new HashMap<>();
  private final List<Request> sent = new ArrayList<>();

  /** Runs once, between the validation of a change and its write. */
  private Optional<Callable<?>> afterCheck = Optional.empty();

  @BeforeEach
  void startMembers() {
    MEMBERS.names().forEach(this::restart);
  }

  private ClusterSettingsFile file(MemberId member) {
    return ClusterSettingsFile.in(folder.resolve(member.name()));
  }

  private void restart(MemberId member) {
    replicas.put(member, new SettingsReplica(file(member), file(member).read(), history::add));
  }

  private SettingsReplica replica(MemberId member) {
    return Optional.ofNullable(replicas.get(member)).orElseThrow();
  }

  private CompletionStage<Map<MemberId, Answer>> ask(
      Set<MemberId> members, Request request, Duration unused) {
    sent.add(request);
    Map<MemberId, Answer> answers = new HashMap<>();
    members.stream()
        .filter(member -> !down.contains(member))
        .filter(member -> !(released.contains(member) && request instanceof Request.ToSettings))
        .forEach(member -> answers.put(member, answer(member, request)));
    if (request instanceof Request.CheckSetting && afterCheck.isPresent()) {
      Callable<?> action = afterCheck.get();
      afterCheck = Optional.empty();
      try {
        action.call();
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    }
    return CompletableFuture.completedStage(answers);
  }

  private Answer answer(MemberId member, Request request) {
    if (request instanceof Request.ShareSettings share) {
      return replica(member).merge(share.settings());
    }
    if (request instanceof Request.CheckSetting) {
      return objections.getOrDefault(
          member, member.equals(ARBITER) ? new Answer.Noted() : new Answer.Accepted(""));
    }
    if (request instanceof Request.DescribeSettings) {
      return new Answer.SettingsDescribed(
          replica(member).current().value(KEY).filter(it -> !member.equals(ARBITER)).stream()
              .map(value -> described(member, value))
              .toList());
    }
    return new Answer.StatusReported(Statuses.primary(true));
  }

  private static SettingValue described(MemberId member, String value) {
    String state = value.equals("unusable") ? SettingValue.NOT_APPLIED : SettingValue.IN_FORCE;
    return new SettingValue(member.name(), KEY, value, SettingValue.CLUSTER, "", "", state, "no");
  }

  private SettingsCommand command(MemberId through) {
    return new SettingsCommand(through, MEMBERS, Voters.of(MEMBERS.names()), this::ask);
  }

  private SettingsReport set(MemberId through, String value, long now) throws Exception {
    return command(through).change(KEY, Optional.of(value), now);
  }

  private SettingsSpread spread(MemberId from) {
    Set<MemberId> others = new HashSet<>(MEMBERS.names());
    others.remove(from);
    return new SettingsSpread(replica(from), () -> others, this::ask, Runnable::run);
  }

  private void assertOnEveryDisk(Optional<String> value) {
    for (MemberId member : MEMBERS.names()) {
      assertThat(file(member).read().value(KEY)).as("%s", member).isEqualTo(value);
    }
  }

  @Test
  void aMemberThatWasDownReceivesAChangeAndCannotUndoARemoval() throws Exception {
    set(ONE, "1MB", 1);
    down.add(TWO);
    SettingsReport report = command(ARBITER).change(KEY, Optional.empty(), 2);
    assertThat(report.missing()).extracting("state").containsExactly("unreachable");

    down.clear();
    restart(TWO);
    spread(TWO).tick();

    assertOnEveryDisk(Optional.empty());
    assertThat(history.getLast().sentence()).contains("is stored as unset", "it was \"1MB\"");
  }

  @Test
  void theSpreadIsIdleUntilThereIsAClusterSetting() throws Exception {
    SettingsSpread spread = spread(ONE);
    assertThat(spread.period()).isEqualTo(Duration.ofDays(1));

    set(ONE, "1MB", 1);

    assertThat(spread.period()).isEqualTo(Duration.ofSeconds(10));
  }

  @Test
  void nothingIsSentWithoutClusterSettingsOrToMembersThatHaveThem() throws Exception {
    SettingsSpread spread = spread(ONE);
    spread.tick();
    spread.sendTo(TWO);
    assertThat(sent).isEmpty();
    assertThat(folder).isEmptyDirectory();

    set(ONE, "1MB", 1);
    spread.tick();
    sent.clear();
    spread.tick();
    assertThat(sent).isEmpty();

    Files.delete(file(TWO).path());
    restart(TWO);
    spread.sendTo(TWO);
    assertOnEveryDisk(Optional.of("1MB"));
  }

  @Test
  void aLaterChangeWinsEvenIfItsMemberMissedTheEarlierOneAndItsClockIsBehind() throws Exception {
    down.add(TWO);
    set(ONE, "1MB", 1000);
    down.clear();
    down.add(ONE);
    set(TWO, "2MB", 5);
    down.clear();

    spread(ONE).tick();

    assertOnEveryDisk(Optional.of("2MB"));
    assertThat(history).noneMatch(change -> change.sentence().contains("concurrent"));
  }

  @Test
  void aMinorityChangesNothing() {
    down.addAll(Set.of(TWO, ARBITER));
    assertThatThrownBy(() -> set(ONE, "1MB", 1))
        .hasMessageStartingWith("nothing was changed: a majority of the voters");
    assertOnEveryDisk(Optional.empty());
  }

  @Test
  void theLoserOfTwoConcurrentChangesIsNotified() {
    afterCheck = Optional.of(() -> set(TWO, "2MB", 20));
    assertThatThrownBy(() -> set(ONE, "1MB", 10))
        .hasMessageStartingWith("a concurrent change through " + TWO.name());
    assertOnEveryDisk(Optional.of("2MB"));
  }

  @Test
  void aChangeThatAPartitionInterruptsIsReportedAndItsReplacementIsInTheHistory() throws Exception {
    afterCheck = Optional.of(() -> down.addAll(Set.of(TWO, ARBITER)));
    assertThatThrownBy(() -> set(ONE, "1MB", 10)).hasMessageContaining("may still take effect");
    down.clear();
    down.add(ONE);
    set(TWO, "2MB", 20);
    down.clear();

    spread(ONE).tick();

    assertOnEveryDisk(Optional.of("2MB"));
    assertThat(history.getLast().sentence())
        .endsWith("replaces a concurrent change through %s (\"1MB\")".formatted(ONE.name()));
  }

  @Test
  void oneObjectionOrNoValidationByPostgresChangesNothing() {
    objections.put(TWO, new Answer.Declined("the library is missing", false));
    assertThatThrownBy(() -> set(ONE, "1MB", 1))
        .hasMessage("nothing was changed: %s: the library is missing", TWO.name());

    objections.putAll(Map.of(ONE, new Answer.Noted(), TWO, new Answer.Noted()));
    assertThatThrownBy(() -> set(ONE, "1MB", 1)).hasMessageContaining("cannot be validated");
    assertOnEveryDisk(Optional.empty());
  }

  @Test
  void aValueThatNoDataMemberCanApplyIsWithdrawn() throws Exception {
    set(ONE, "1MB", 1);
    assertThatThrownBy(() -> set(ONE, "unusable", 2)).hasMessageContaining("was withdrawn");
    assertOnEveryDisk(Optional.of("1MB"));
  }

  @Test
  void aReleasedMemberIsNamedAndTheResultMatchesTheApiDocument() throws Exception {
    released.add(TWO);
    SettingsReport report = set(ONE, "1MB", 1);
    assertThat(report.missing()).extracting("state").containsExactly("old-version");
    ApiDocument.read().describes(new ObjectMapper().valueToTree(report), "ConfigResult");

    SettingsSpread spread = spread(ONE);
    sent.clear();
    spread.sendTo(TWO);
    spread.sendTo(TWO);
    assertThat(sent).as("requests that it logs as errors").hasSize(1);

    released.clear();
    assertThat(command(ONE).show("", false).differing()).containsExactly(KEY);
    assertThat(replica(TWO).current()).isEqualTo(ClusterSettings.NONE);
  }
}
