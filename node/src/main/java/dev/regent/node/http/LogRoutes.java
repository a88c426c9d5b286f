package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import dev.regent.node.api.JsonResponse;
import dev.regent.node.runtime.RecentLog;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code POST /regent/logs}: this member's versions and recent log lines. It is a {@code POST}, so
 * that it needs an operator's credentials and a private connection even if reading is open.
 *
 * @param cluster the cluster's name in a shared arbiter, and otherwise empty
 */
public record LogRoutes(String version, String cluster, CommandAudit audit) {
  record Logs(
      boolean accepted, Map<String, String> versions, List<String> node, List<String> postgres) {}

  /** Returns the route, which must be placed behind the {@link Authorization}. */
  public Route routes() {
    return OperatorPost.to(segment("regent").slash("logs"), (body, operator) -> answer(operator));
  }

  private Route answer(Operator operator) {
    audit.add("read the logs", operator);
    Map<String, String> versions = new TreeMap<>(Map.of("regent", version));
    for (String key : List.of("java.version", "os.name", "os.version", "os.arch")) {
      versions.put(key, System.getProperty(key, ""));
    }
    return JsonResponse.of(
        StatusCodes.OK,
        new Logs(
            true,
            versions,
            RecentLog.lines(RecentLog.NODE, cluster),
            RecentLog.lines(RecentLog.SERVER, cluster)));
  }
}
