package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.testing.Area;
import java.nio.file.Files;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** The applications that are cheap enough for CI. {@link AllApplicationsIT} has the others. */
@OnPlayground(shared = true, patient = true)
@Order(0)
@Area("clients")
final class LightApplicationsIT {
  @Test
  void djangoAndPgDumpSurviveASwitchoverAKillAndAPasswordChange(ProcessCluster cluster)
      throws Exception {
    assumeTrue(
        Files.isExecutable(cluster.processes().plan().postgres().folder().resolve("pg_dump")),
        "the cluster's PostgreSQL has no pg_dump");
    Software.install("light");
    try (ApplicationServer server = new ApplicationServer(cluster);
        ApplicationSuite suite = new ApplicationSuite(cluster)) {
      Address direct = server.direct();
      Address proxy = server.startProxy();
      Address pooler = server.startPooler("");
      suite.add(Software.DJANGO, direct, proxy, pooler);
      suite.add(Software.PG_DUMP, proxy);

      suite.worksWithoutErrors("healthy");
      assertThat(suite.errorOf(Software.PG_DUMP, pooler)).contains("needs a session");
      suite.switchOver();
      suite.killPrimary();
      suite.changePassword(pooler);
      suite.worksWithoutErrors("new password");
      suite.hasLostNothing();
      suite.dropDatabases();
    }
  }
}
