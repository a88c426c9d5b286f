package dev.regent.node.addon.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.addon.upgrade.report.RollbackReport;
import dev.regent.node.addon.upgrade.report.UpgradeReport;
import dev.regent.node.http.ApiDocument;
import dev.regent.node.http.Pages;
import dev.regent.protocol.text.PlainJson;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class UpgradeRoutesTest {
  @Test
  void bothReportsReachTheCommandAsDocumented() throws Exception {
    UpgradeReport upgrade = UpgradeReport.none("s");
    RollbackReport rollback = new RollbackReport(Optional.empty(), List.of("cdc"), List.of("s"));
    ObjectMapper json = PlainJson.mapper();
    try (Pages pages = Pages.open(new UpgradeRoutes(() -> upgrade, () -> rollback).routes())) {
      String body = pages.get("/regent/rollback").body();

      assertThat(json.readValue(body, RollbackReport.class)).isEqualTo(rollback);
      ApiDocument.read().describes(json.readTree(body), "RollbackReport");
      assertThat(json.readValue(pages.get("/regent/upgrade").body(), UpgradeReport.class))
          .isEqualTo(upgrade);
    }
  }
}
