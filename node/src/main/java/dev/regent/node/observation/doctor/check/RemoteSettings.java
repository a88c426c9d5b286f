package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds entries of {@code replication.delay} and {@code replication.upstream} that have no effect.
 *
 * @param settings supplies their current values, by key
 */
public record RemoteSettings(Supplier<Map<String, String>> settings, CurrentMembers members)
    implements Check {
  @Override
  public List<Finding> findings() {
    return settings.get().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .flatMap(
            each ->
                objection(each.getKey(), each.getValue())
                    .map(
                        why ->
                            Finding.warning(
                                ProblemCode.SETTING_HAS_NO_EFFECT,
                                "%s has no effect: %s".formatted(each.getKey(), why),
                                "correct it in application.conf, then run regent reload"))
                    .stream())
        .toList();
  }

  private Optional<String> objection(String key, String value) {
    boolean isUpstream = key.startsWith(WrittenSettings.UPSTREAM);
    String prefix = isUpstream ? WrittenSettings.UPSTREAM : WrittenSettings.DELAY;
    String name = key.substring(prefix.length());
    if (database(name).isEmpty()) {
      return Optional.of("there is no data member named " + name);
    }
    String site = database(name).get().site();
    if (members.memberList().members().stream().allMatch(it -> it.site().equals(site))) {
      return Optional.of("it is in the same site as all other members");
    }
    boolean isThere = value.equals(PostgresSettings.Remote.ARCHIVE) || database(value).isPresent();
    return isUpstream && !isThere
        ? Optional.of("there is no data member named " + value)
        : Optional.empty();
  }

  private Optional<Member> database(String name) {
    return members.memberList().members().stream()
        .filter(member -> member.role() == Member.Role.DATA && member.name().name().equals(name))
        .findFirst();
  }
}
