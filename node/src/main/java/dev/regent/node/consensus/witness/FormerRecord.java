package dev.regent.node.consensus.witness;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Converts witness records of formats 4 to 6, which have the same content as the current format but
 * other field names. Regent 0.1.0 wrote format 5.
 */
final class FormerRecord {
  private static final Map<String, String> NAMES =
      Map.of(
          "mandate", "clusterState",
          "severed", "detached",
          "electorate", "voters",
          "roster", "memberList",
          "seats", "members",
          "heir", "promotable");

  private static final String LEASE = "leaseNanos";
  private static final String PRIMARY_COPY = "primaryCopy";

  /**
   * The default lease of Regent 0.1.0, whose records do not contain the lease. Assuming the default
   * is safe, because all 0.1.0 members are stopped before a later version starts.
   */
  private static final Duration FORMER_DEFAULT_LEASE = Duration.ofSeconds(1);

  private FormerRecord() {}

  static boolean isOne(int format) {
    return format >= 4 && format <= 6;
  }

  /** Renames the fields, and adds those that the old formats lack. */
  static void translate(ObjectNode record) {
    rename(record);
    if (!record.has(LEASE)) {
      record.put(LEASE, FORMER_DEFAULT_LEASE.toNanos());
    }
    if (record.path("clusterState") instanceof ObjectNode state && !state.has(PRIMARY_COPY)) {
      state.putNull(PRIMARY_COPY);
    }
  }

  private static void rename(JsonNode node) {
    if (node instanceof ObjectNode fields) {
      for (String name :
          List.copyOf(fields.properties()).stream().map(Map.Entry::getKey).toList()) {
        String now = NAMES.get(name);
        if (now != null) {
          fields.set(now, Objects.requireNonNull(fields.remove(name)));
        }
      }
    }
    node.forEach(FormerRecord::rename);
  }
}
