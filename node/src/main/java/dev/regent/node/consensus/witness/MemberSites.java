package dev.regent.node.consensus.witness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * Omits empty {@code site} fields when a witness record is written, and restores them when it is
 * read. Versions without site support can therefore read the record of a single-site cluster.
 */
final class MemberSites {
  private static final String SITE = "site";

  private MemberSites() {}

  /**
   * Removes empty site fields. Returns true if any site remains, in which case earlier versions
   * cannot read the record.
   */
  static boolean omitEmpty(ObjectNode record) {
    boolean any = false;
    for (ObjectNode member : members(record)) {
      boolean empty = member.path(SITE).asText().isEmpty();
      if (empty) {
        member.remove(SITE);
      }
      any |= !empty;
    }
    return any;
  }

  static void addMissing(ObjectNode record) {
    for (ObjectNode member : members(record)) {
      if (!member.has(SITE)) {
        member.put(SITE, "");
      }
    }
  }

  private static List<ObjectNode> members(ObjectNode record) {
    List<ObjectNode> members = new ArrayList<>();
    for (JsonNode each : record.path("clusterState").path("memberList").path("members")) {
      if (each instanceof ObjectNode member) {
        members.add(member);
      }
    }
    return members;
  }
}
