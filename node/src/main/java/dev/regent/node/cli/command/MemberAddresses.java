package dev.regent.node.cli.command;

import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.Member;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the members' management addresses. */
public final class MemberAddresses {
  private MemberAddresses() {}

  /**
   * Returns the members' addresses by name, both from the configuration file and from the local
   * node's status. If the two disagree about a member, the address in the status is used.
   */
  public static Map<String, String> known(NodeSettings settings) {
    return with(others(new NodeClient(settings).status(), settings), settings);
  }

  /**
   * Like {@link #known}, but leaves out configured members that do not currently belong to the
   * cluster. If the local node does not answer, all configured members are returned.
   */
  public static Map<String, String> ofMembers(NodeSettings settings) {
    return ofMembers(settings, new NodeClient(settings).status());
  }

  /** Like {@link #ofMembers(NodeSettings)}, for a caller that has asked the local node itself. */
  public static Map<String, String> ofMembers(NodeSettings settings, Optional<ClusterStatus> own) {
    List<MemberRow> told = others(own, settings);
    Map<String, String> addresses = with(told, settings);
    if (!told.isEmpty()) {
      Set<String> members = told.stream().map(MemberRow::member).collect(Collectors.toSet());
      members.add(settings.me().name().name());
      addresses.keySet().retainAll(members);
    }
    return addresses;
  }

  private static Map<String, String> with(List<MemberRow> others, NodeSettings settings) {
    Map<String, String> addresses = configured(settings);
    others.forEach(
        row -> row.managementAddress().ifPresent(address -> addresses.put(row.member(), address)));
    return addresses;
  }

  private static List<MemberRow> others(Optional<ClusterStatus> own, NodeSettings settings) {
    return own.stream()
        .flatMap(status -> status.members().stream())
        .filter(row -> !row.member().equals(settings.me().name().name()))
        .toList();
  }

  /** Returns the addresses of the configured members, by name, without contacting any node. */
  public static Map<String, String> configured(NodeSettings settings) {
    Map<String, String> addresses = new LinkedHashMap<>();
    addresses.put(settings.me().name().name(), MemberHttp.ownAddress(settings));
    for (Member member : settings.others()) {
      addresses.put(
          member.name().name(), MemberRow.address(member.host(), member.managementPort()));
    }
    return addresses;
  }

  /** Asks the members in order and returns the first answer. */
  public static <T> Answer<T> first(MemberClient<T> client, Map<String, String> addresses) {
    List<String> silent = new ArrayList<>();
    for (Map.Entry<String, String> one : addresses.entrySet()) {
      switch (client.ask(one.getValue()).join()) {
        case Answer.Missing<T>(String why, boolean isSlow) ->
            silent.add("%s at %s: %s".formatted(one.getKey(), one.getValue(), why));
        case Answer.Received<T> received -> {
          return received;
        }
      }
    }
    return new Answer.Missing<>(String.join("; ", silent), false);
  }
}
