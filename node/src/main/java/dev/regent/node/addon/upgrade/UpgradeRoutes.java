package dev.regent.node.addon.upgrade;

import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;

import dev.regent.node.addon.upgrade.report.RollbackReport;
import dev.regent.node.addon.upgrade.report.UpgradeReport;
import dev.regent.node.api.Endpoints;
import dev.regent.node.api.JsonResponse;
import dev.regent.node.runtime.Threads;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Serves this member's reports for {@code regent upgrade}: {@code GET /regent/upgrade} returns an
 * {@link UpgradeReport}, and {@code GET /regent/rollback} a {@link RollbackReport}.
 *
 * @param rollback may block, so it is called on its own thread
 */
public record UpgradeRoutes(Supplier<UpgradeReport> upgrade, Supplier<RollbackReport> rollback) {

  public Route routes() {
    return concat(
        Endpoints.get("upgrade", () -> page(upgrade.get())),
        Endpoints.get("rollback", this::rollbackPage));
  }

  private Route rollbackPage() {
    return onSuccess(
        CompletableFuture.supplyAsync(rollback, Threads.virtualPerTask("rollback report")),
        UpgradeRoutes::page);
  }

  private static Route page(Object report) {
    return JsonResponse.of(StatusCodes.OK, report);
  }
}
