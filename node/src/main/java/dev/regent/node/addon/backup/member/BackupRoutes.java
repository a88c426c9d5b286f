package dev.regent.node.addon.backup.member;

import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.regent.node.addon.backup.repository.DatabaseHost;
import dev.regent.node.addon.backup.restore.Capacity;
import dev.regent.node.api.Endpoints;
import dev.regent.node.api.JsonResponse;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.text.PlainJson;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Serves {@code GET /regent/backup}, which tells a standby how to reach this member's database, and
 * tells {@code regent restore} whether this member can clone a restored database.
 */
final class BackupRoutes {
  private static final ObjectMapper JSON = PlainJson.mapper();

  private BackupRoutes() {}

  static Route of(Supplier<DatabaseHost> host, Supplier<Capacity> capacity) {
    return Endpoints.get(
        "backup",
        () ->
            onSuccess(
                CompletableFuture.supplyAsync(capacity, Threads.virtualPerTask("backup capacity")),
                now -> JsonResponse.of(StatusCodes.OK, document(host.get(), now))));
  }

  private static ObjectNode document(DatabaseHost host, Capacity capacity) {
    ObjectNode document = JSON.valueToTree(host);
    return document.setAll(JSON.<ObjectNode>valueToTree(capacity));
  }
}
