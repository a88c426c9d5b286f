package dev.regent.playground;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.playground.cluster.Member;
import dev.regent.testing.cluster.WriterReport;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The servers that served the readers, by role and address, from the writer's report. */
record Readers(Map<String, JsonNode> served) {
  static Readers of(WriterReport report) {
    Map<String, JsonNode> served = new HashMap<>();
    for (JsonNode host : report.json().path("reads").path("hosts")) {
      served.put(host.path("role").asText() + " " + host.path("host").asText(), host);
    }
    return new Readers(served);
  }

  static String standby(Member member) {
    return "standby " + member.postgresAddress();
  }

  static String primary(Member member) {
    return "primary " + member.postgresAddress();
  }

  Instant first(String server) {
    return time(server, "firstServedAt");
  }

  Instant last(String server) {
    return time(server, "lastServedAt");
  }

  private Instant time(String server, String name) {
    return Instant.ofEpochMilli(Objects.requireNonNull(served.get(server)).path(name).asLong());
  }
}
