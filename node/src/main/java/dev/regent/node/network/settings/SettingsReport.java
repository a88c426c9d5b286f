package dev.regent.node.network.settings;

import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.settings.cluster.AllowedSettings;
import dev.regent.node.settings.cluster.SettingKeys;
import dev.regent.protocol.messages.SettingValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The result of {@code regent config}, and its JSON.
 *
 * @param sentence what the command has changed; empty for {@code show}
 * @param settings the value and the state on each member that answered
 * @param differing the keys that should have the same value on all members, but do not
 * @param missing the members whose values are unknown
 */
public record SettingsReport(
    String sentence, List<SettingValue> settings, List<String> differing, List<Missing> missing) {

  /**
   * A member whose values are unknown.
   *
   * @param state {@code unreachable}, {@code old-version} or {@code failed}
   */
  public record Missing(String member, String state, String reason) {}

  /**
   * Combines the members' values.
   *
   * @param dataMembers the data members that answered
   * @param withDefaults whether to include the keys that have their default on every member
   */
  static SettingsReport of(
      String sentence,
      List<SettingValue> values,
      Collection<String> dataMembers,
      boolean withDefaults,
      List<Missing> missing) {
    List<SettingValue> settings = new ArrayList<>();
    List<String> differing = new ArrayList<>();
    values.stream()
        .collect(
            Collectors.groupingBy(
                SettingValue::setting, TreeMap::new, Collectors.toCollection(ArrayList::new)))
        .forEach(
            (key, all) -> {
              if (withDefaults || !all.stream().allMatch(SettingsReport::isUnremarkable)) {
                dataMembers.stream()
                    .filter(member -> all.stream().noneMatch(it -> it.member().equals(member)))
                    .toList()
                    .forEach(member -> all.add(SettingValue.notSet(member, key)));
                all.sort(Comparator.comparing(SettingValue::member));
                settings.addAll(all);
                if (differ(key, all)) {
                  differing.add(key);
                }
              }
            });
    return new SettingsReport(sentence, settings, differing, missing);
  }

  private static boolean isUnremarkable(SettingValue value) {
    return value.source().equals(SettingValue.DEFAULT)
        && value.state().equals(SettingValue.IN_FORCE);
  }

  /** Derived values are not compared, because they contain each member's own paths. */
  private static boolean differ(String key, List<SettingValue> all) {
    boolean mustBeEqual =
        !new WrittenSettings(Map.of(key, ""), Map.of()).shared(true).isEmpty()
            || (!key.startsWith(SettingKeys.POSTGRES) && AllowedSettings.objection(key).isEmpty());
    return mustBeEqual
        && all.stream()
                .map(it -> it.source().equals(SettingValue.DERIVED) ? it.origin() : it.value())
                .distinct()
                .count()
            > 1;
  }
}
