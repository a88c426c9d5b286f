package dev.regent.node.addon.backup.member;

import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.addon.backup.repository.DatabaseHost;
import dev.regent.node.http.JsonResponse;
import dev.regent.protocol.text.PlainJson;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** Serves {@code GET /regent/backup}, which tells a standby how to reach this member's database. */
final class BackupRoutes {
  private static final ObjectMapper JSON = PlainJson.mapper();

  private BackupRoutes() {}

  static Route of(Supplier<DatabaseHost> host) {
    return path(
        segment("regent").slash("backup"),
        () -> get(() -> JsonResponse.of(StatusCodes.OK, JSON.valueToTree(host.get()))));
  }
}
