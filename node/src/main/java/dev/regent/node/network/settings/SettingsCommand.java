package dev.regent.node.network.settings;

import dev.regent.node.network.settings.SettingsReport.Missing;
import dev.regent.node.settings.cluster.AllowedSettings;
import dev.regent.node.settings.cluster.ClusterSettings;
import dev.regent.node.settings.cluster.SettingKeys;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.ClusterSetting;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.messages.SettingValue;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * One run of {@code regent config} on the member that received it. The methods block.
 *
 * <p>A change first reads the cluster settings of a majority of the voters, and then writes a
 * higher version to a majority. It therefore supersedes every change that was confirmed before it
 * began. It needs neither a primary nor a lease, so it can repair a setting that prevents both.
 */
public final class SettingsCommand {
  private static final Duration READ_DEADLINE = Duration.ofSeconds(3);
  private static final Duration WRITE_DEADLINE = Duration.ofSeconds(5);

  /** This is longer than the time that a member allows PostgreSQL for one operation. */
  private static final Duration POSTGRES_DEADLINE = Duration.ofSeconds(12);

  private static final String UNCHANGED = "nothing was changed: ";

  private final MemberId me;
  private final MemberList memberList;
  private final Voters voters;
  private final Members members;

  /** The members that have answered every request so far. */
  private final Set<MemberId> present = new TreeSet<>();

  private final Map<MemberId, Missing> missing = new TreeMap<>();
  private ClusterSettings stored = ClusterSettings.NONE;

  /** The command failed. The message says whether anything was changed. */
  public static final class FailedException extends Exception {
    FailedException(String message) {
      super(message);
    }
  }

  public SettingsCommand(MemberId me, MemberList memberList, Voters voters, Members members) {
    this.me = me;
    this.memberList = memberList;
    this.voters = voters;
    this.members = members;
  }

  /**
   * Describes one key, or all keys if the key is empty.
   *
   * @param withDefaults whether to include the keys that have their default on every member
   */
  public SettingsReport show(String key, boolean withDefaults) throws FailedException {
    if (!key.isEmpty()) {
      failIfPresent(SettingKeys.unknown(key), "");
    }
    read();
    return describe("", key, withDefaults || !key.isEmpty());
  }

  /**
   * Sets a key, or removes it if the value is empty.
   *
   * @param typed the value in any notation that {@link SettingKeys#storedForm} accepts
   * @param nowMillis the wall-clock time. It only decides between changes that do not know each
   *     other, so that the later one usually wins
   */
  public SettingsReport change(String key, Optional<String> typed, long nowMillis)
      throws FailedException {
    Optional<String> value;
    try {
      value = typed.map(it -> SettingKeys.storedForm(key, it));
    } catch (IllegalArgumentException e) {
      throw new FailedException(
          UNCHANGED + AllowedSettings.objection(key).orElseGet(e::getMessage));
    }
    failIfPresent(value.flatMap(it -> AllowedSettings.objection(key, it)), UNCHANGED);
    read();
    if (!voters.hasMajority(present)) {
      throw new FailedException(
          UNCHANGED
              + "a majority of the voters (%s) must store a change. %s"
                  .formatted(names(voters.members()), absences()));
    }
    Optional<String> before = stored.value(key);
    if (before.equals(value)) {
      if (value.isEmpty()) {
        failIfPresent(SettingKeys.unknown(key), UNCHANGED);
      }
      write(); // An earlier command may have reached only a minority.
      String state = value.isEmpty() ? " is not a cluster setting" : " already has this value";
      return describe(UNCHANGED + key + state, key, true);
    }
    ClusterSetting change = next(key, value, nowMillis);
    if (value.isPresent() && stored.merge(List.of(change)).size() > ClusterSettings.MAX_SIZE) {
      throw new FailedException(
          UNCHANGED + "there are too many cluster settings: set this one in application.conf");
    }
    check(key, value);
    store(change);
    SettingsReport report =
        describe(
            "%s %s on %s".formatted(value.isEmpty() ? "removed" : "stored", key, names(present)),
            key,
            true);
    if (value.isPresent()) {
      withdrawIfUnusable(report, key, before);
    }
    return report;
  }

  private ClusterSetting next(String key, Optional<String> value, long nowMillis) {
    long latest = stored.latest(key).map(ClusterSetting::version).orElse(0L);
    return new ClusterSetting(key, value, Math.max(latest + 1, nowMillis), latest, me);
  }

  /** A member that reports its status but ignores the request for settings is of an old version. */
  private void read() {
    Set<MemberId> all = Set.copyOf(memberList.names());
    CompletionStage<Map<MemberId, Answer>> running =
        members.ask(all, new Request.ReportStatus(), READ_DEADLINE);
    present.addAll(all);
    merge(ask(new Request.ShareSettings(List.of()), READ_DEADLINE, Answer.SettingsStored.class));
    running
        .toCompletableFuture()
        .join()
        .forEach(
            (member, answer) -> {
              if (answer instanceof Answer.StatusReported
                  && unreachable(member).equals(missing.get(member))) {
                missing.put(
                    member,
                    new Missing(
                        member.name(),
                        "old-version",
                        "it cannot take cluster settings before it is upgraded to Regent 0.4.0 or"
                            + " later, and uses its own file until then"));
              }
            });
  }

  private void check(String key, Optional<String> value) throws FailedException {
    Map<MemberId, Answer> answers =
        members
            .ask(Set.copyOf(present), new Request.CheckSetting(key, value), POSTGRES_DEADLINE)
            .toCompletableFuture()
            .join();
    Map<String, List<MemberId>> objections = new LinkedHashMap<>();
    for (MemberId member : present) {
      Answer answer = answers.get(member);
      if (!(answer instanceof Answer.Accepted || answer instanceof Answer.Noted)) {
        String reason =
            answer instanceof Answer.Declined declined
                ? declined.reason()
                : "the value was not validated in time: run the command again";
        objections.computeIfAbsent(reason, none -> new ArrayList<>()).add(member);
      }
    }
    if (!objections.isEmpty()) {
      throw new FailedException(
          objections.entrySet().stream()
              .map(objection -> names(objection.getValue()) + ": " + objection.getKey())
              .collect(Collectors.joining("; ", UNCHANGED, "")));
    }
    if (value.isPresent()
        && SettingKeys.isOfDataMembers(key)
        && answers.values().stream().noneMatch(Answer.Accepted.class::isInstance)) {
      throw new FailedException(
          UNCHANGED + "no member with a database has answered, so the value cannot be validated");
    }
  }

  private void store(ClusterSetting change) throws FailedException {
    stored = stored.merge(List.of(change));
    write();
    ClusterSetting winner = stored.latest(change.key()).orElseThrow();
    if (!winner.value().equals(change.value())) {
      write();
      throw new FailedException(
          "a concurrent change through %s has replaced this one: see regent config show %s"
              .formatted(winner.member().name(), change.key()));
    }
  }

  private void write() throws FailedException {
    merge(
        ask(
            new Request.ShareSettings(stored.changes()),
            WRITE_DEADLINE,
            Answer.SettingsStored.class));
    if (!voters.hasMajority(present)) {
      throw new FailedException(
          "no majority of the voters has confirmed the change, but it may still take effect: run"
              + " the command again. "
              + absences());
    }
  }

  /** PostgreSQL finds some errors only when it reloads, such as those in an extension's value. */
  private void withdrawIfUnusable(SettingsReport report, String key, Optional<String> before)
      throws FailedException {
    List<SettingValue> ofData =
        report.settings().stream().filter(it -> dataMembers().contains(it.member())).toList();
    if (!ofData.isEmpty()
        && ofData.stream().allMatch(it -> it.state().equals(SettingValue.NOT_APPLIED))) {
      // The lowest possible version cannot replace a change that another operator made meanwhile.
      store(next(key, before, 0));
      throw new FailedException(
          "the change was withdrawn, because no data member could apply it: "
              + ofData.getFirst().reason());
    }
  }

  private SettingsReport describe(String sentence, String key, boolean withDefaults) {
    List<SettingValue> values =
        ask(new Request.DescribeSettings(key), POSTGRES_DEADLINE, Answer.SettingsDescribed.class)
            .stream()
            .flatMap(described -> described.settings().stream())
            .toList();
    return SettingsReport.of(
        sentence, values, dataMembers(), withDefaults, List.copyOf(missing.values()));
  }

  private List<String> dataMembers() {
    return memberList.names(Role.DATA).stream()
        .filter(present::contains)
        .map(MemberId::name)
        .toList();
  }

  private void merge(List<Answer.SettingsStored> answers) {
    answers.forEach(answer -> stored = stored.merge(answer.settings()));
  }

  /** Asks the present members. Those without the expected answer count as missing from then on. */
  private <T extends Answer> List<T> ask(Request request, Duration within, Class<T> expected) {
    Map<MemberId, Answer> answers =
        members.ask(Set.copyOf(present), request, within).toCompletableFuture().join();
    List<T> received = new ArrayList<>();
    for (MemberId member : List.copyOf(present)) {
      Answer answer = answers.get(member);
      if (expected.isInstance(answer)) {
        received.add(expected.cast(answer));
      } else {
        present.remove(member);
        missing.put(
            member,
            answer instanceof Answer.Declined declined
                ? new Missing(member.name(), "failed", declined.reason())
                : unreachable(member));
      }
    }
    return received;
  }

  private static Missing unreachable(MemberId member) {
    return new Missing(
        member.name(),
        "unreachable",
        "it does not answer, and receives the cluster settings when it is back");
  }

  private String absences() {
    return missing.values().stream()
        .map(each -> each.member() + ": " + each.reason())
        .collect(Collectors.joining("; "));
  }

  private static String names(Collection<MemberId> members) {
    return members.stream().map(MemberId::name).collect(Collectors.joining(", "));
  }

  private static void failIfPresent(Optional<String> objection, String prefix)
      throws FailedException {
    if (objection.isPresent()) {
      throw new FailedException(prefix + objection.get());
    }
  }
}
