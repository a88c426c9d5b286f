package dev.regent.node.management;

import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.regent.node.upgrade.UpgradeReport;
import dev.regent.protocol.text.PlainJson;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** {@code GET /regent/upgrade}: this member's {@link UpgradeReport}, for {@code regent upgrade}. */
public final class UpgradeRoutes {
  private static final ObjectMapper JSON = PlainJson.mapper();

  private final Supplier<UpgradeReport> report;

  public UpgradeRoutes(Supplier<UpgradeReport> report) {
    this.report = report;
  }

  public Route routes() {
    return path(
        segment("regent").slash("upgrade"),
        () -> get(() -> JsonPage.of(StatusCodes.OK, JSON.<ObjectNode>valueToTree(report.get()))));
  }
}
