package dev.regent.node.http;

import dev.regent.node.settings.SecretSettings;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.SettingChange;
import dev.regent.protocol.messages.SettingChange.Result;
import dev.regent.protocol.values.MemberId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Combines the members' answers to {@code regent reload}. */
public final class ReloadSummary {
  private ReloadSummary() {}

  /** Merges the answers. A member that did not answer gets an entry that says so. */
  public static Answer of(Collection<MemberId> members, Map<MemberId, Answer> answers) {
    List<SettingChange> changes = new ArrayList<>();
    Map<MemberId, Map<String, String>> shared = new TreeMap<>();
    for (MemberId member : new TreeSet<>(members)) {
      switch (answers.get(member)) {
        case Answer.SettingsRead read -> {
          changes.addAll(read.changes());
          if (!read.shared().isEmpty()) {
            shared.put(member, read.shared());
          }
        }
        case Answer.Declined declined ->
            changes.add(unread(member, "nothing is changed: " + declined.reason()));
        case null ->
            changes.add(
                unread(
                    member,
                    "it did not answer in time: run regent reload again to see its settings"));
        case Answer other ->
            changes.add(
                unread(member, "it gave an unexpected answer: check its version of Regent"));
      }
    }
    changes.addAll(differences(shared));
    changes.sort(Comparator.comparing(SettingChange::setting));
    return new Answer.SettingsRead(changes, Map.of());
  }

  private static SettingChange unread(MemberId member, String reason) {
    return new SettingChange(member, "", "", Result.REFUSED, reason);
  }

  private static List<SettingChange> differences(Map<MemberId, Map<String, String>> shared) {
    Set<String> keys = new TreeSet<>();
    shared.values().forEach(each -> keys.addAll(each.keySet()));
    List<SettingChange> differences = new ArrayList<>();
    for (String key : keys) {
      Set<String> values = new HashSet<>();
      shared.values().forEach(each -> values.add(each.getOrDefault(key, "")));
      if (values.size() > 1) {
        shared.forEach(
            (member, each) ->
                differences.add(
                    new SettingChange(
                        member, key, each.getOrDefault(key, ""), Result.DIFFERS, "")));
      }
    }
    return differences;
  }

  /** The JSON form of a {@link SettingChange}. */
  record Line(String member, String setting, String value, String result, String reason) {}

  /** Hides the values that may hold a secret, also in the answers of earlier versions. */
  static List<Line> written(Answer.SettingsRead read) {
    return read.changes().stream()
        .map(
            change ->
                new Line(
                    change.member().name(),
                    change.setting().isEmpty() ? "" : SecretSettings.shownKey(change.setting()),
                    SecretSettings.shown(change.setting(), change.value()),
                    change.result().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                    change.reason()))
        .toList();
  }
}
