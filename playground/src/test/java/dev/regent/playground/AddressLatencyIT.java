package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * A benchmark of the latency that the proxy and the pooler add. The addresses take turns, so that
 * other load on the machine affects all of them alike.
 */
@OnPlayground(started = false)
@Area("speed")
final class AddressLatencyIT {
  private static final int ROUNDS = Integer.getInteger("rounds", 40);
  private static final int STATEMENTS = 200;

  /** These are about twice the multiples that two cores gave beside a second cluster. */
  private static final Map<String, Double> LIMITS =
      Map.of("direct", 1.0, "proxy", 5.0, "pooler", 8.0, "pooler without reset", 3.0);

  @Test
  void noAddressTakesMoreThanItsMultipleOfTheDirectLatency(ProcessCluster cluster)
      throws Exception {
    cluster.processes().start();
    cluster.awaitRedundant();
    Path password = cluster.processes().passwordFile();
    try (ApplicationServer server = new ApplicationServer(cluster)) {
      Map<String, Address> addresses = new LinkedHashMap<>();
      Address direct = server.direct();
      addresses.put("direct", direct);
      addresses.put("proxy", server.startProxy());
      addresses.put("pooler", server.startPooler(""));
      addresses.put("pooler without reset", server.startPooler("server_reset_query_always = 0"));
      try (SqlSession client = SqlSession.by(direct.jdbc(), password)) {
        client.run("create table item (id int)");
      }

      for (String sql : List.of("select 1", "insert into item values (1)")) {
        Map<String, List<Long>> times = new LinkedHashMap<>();
        int count = sql.startsWith("select") ? STATEMENTS : STATEMENTS / 10;
        for (int round = -ROUNDS; round < ROUNDS; round++) { // The first half warms the JVMs up.
          for (Map.Entry<String, Address> each : addresses.entrySet()) {
            List<Long> measured = measure(each.getValue(), password, sql, count);
            if (round >= 0) {
              times.computeIfAbsent(each.getKey(), any -> new ArrayList<>()).addAll(measured);
            }
          }
        }
        print(sql, times);
        double directMicros = medianMicros(times.values().iterator().next());
        times.forEach(
            (name, nanos) ->
                assertThat(medianMicros(nanos) / directMicros)
                    .as("%s, %s", name, sql)
                    .isLessThanOrEqualTo(LIMITS.get(name)));
      }
    }
  }

  private static List<Long> measure(Address address, Path password, String sql, int count)
      throws SQLException {
    List<Long> nanos = new ArrayList<>();
    try (SqlSession client = SqlSession.by(address.jdbc(), password)) {
      for (int i = 0; i < count; i++) {
        long start = System.nanoTime();
        client.run(sql);
        nanos.add(System.nanoTime() - start);
      }
    }
    return nanos;
  }

  private static void print(String sql, Map<String, List<Long>> times) {
    double direct = medianMicros(times.values().iterator().next());
    times.forEach(
        (name, nanos) ->
            System.out.printf(
                "%-28s %-21s median %6.0f µs, %.2f times direct%n",
                sql, name, medianMicros(nanos), medianMicros(nanos) / direct));
  }

  private static double medianMicros(List<Long> nanos) {
    return nanos.stream().sorted().toList().get(nanos.size() / 2) / 1000.0;
  }
}
