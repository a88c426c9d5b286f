package dev.regent.node.http.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsPostgres
class ServerDetailsIT {
  @TempDir Path folder;

  @Test
  void aRestartIsPendingUntilTheServerHasRestarted() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      assertThat(details(one).xlog()).isInstanceOf(ServerDetails.PrimaryXlog.class);
      assertThat(details(one).pendingRestart()).isFalse();

      Map<String, String> own = new HashMap<>(one.settings.own());
      own.put("max_files_per_process", "900");
      one.ask(
          "configure",
          one.postgres
              .settings()
              .configure(PostgresSettingsBuilder.from(one.settings).own(own).build()));
      assertThat(details(one).pendingRestart()).isTrue();

      one.ask("stop", one.postgres.server().stop());
      one.ask("start", one.postgres.server().start());
      assertThat(details(one).pendingRestart()).isFalse();
      assertThat(details(one).xlog()).isInstanceOf(ServerDetails.StandbyXlog.class);
    }
  }

  /** Completes the query first, so that a slow machine does not exceed the route's timeout. */
  private static ServerDetails.Values details(TestMember member) {
    return new ServerDetails(
            sql ->
                CompletableFuture.completedFuture(
                    member.ask("query", member.postgres.diagnostics().ask(sql))))
        .get()
        .toCompletableFuture()
        .join()
        .orElseThrow();
  }
}
