package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.repository.PrimaryTask;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.http.Pages;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.MemberRowBuilder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class PrimaryTaskRoutesTest {
  @Test
  void aTaskRunsOnceAndTheStandbyGetsItsProgressAndItsResult() throws Exception {
    List<PrimaryTask> started = new CopyOnWriteArrayList<>();
    CountDownLatch progressSeen = new CountDownLatch(1);
    PrimaryTaskRoutes routes =
        new PrimaryTaskRoutes(
            (task, progress) -> {
              started.add(task);
              if (task.kind().equals("diff")) {
                throw new BackupException("the disk is full");
              }
              progress.accept("half");
              progressSeen.await();
              return Optional.of("label");
            });
    try (Pages pages = Pages.open(routes.routes())) {
      MemberRow primary =
          MemberRowBuilder.from(Statuses.status().member("p").orElseThrow())
              .managementPort(pages.port())
              .build();
      MemberHttp http = new MemberHttp("", Optional.empty(), Optional.empty());
      PrimaryTask full = new PrimaryTask("1", "full", true, "");
      PrimaryTask diff = new PrimaryTask("diff", "a & b=c%");

      assertThat(full.runOn(primary, http, line -> progressSeen.countDown()).backup())
          .contains("label");
      assertThatThrownBy(() -> diff.runOn(primary, http, line -> {}))
          .hasMessage("on the primary p: the disk is full");
      assertThatThrownBy(() -> new PrimaryTask("other", "").runOn(primary, http, line -> {}))
          .hasMessageContaining("400");
      assertThat(started).containsExactly(full, diff);
    }
  }
}
