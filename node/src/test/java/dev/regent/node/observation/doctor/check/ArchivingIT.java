package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsPostgres
@Area("backup")
class ArchivingIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir Path folder;

  @Test
  void aFailureShowsTheCommandsOwnOutput() throws Exception {
    Map<String, String> own =
        Map.of("archive_mode", "on", "archive_command", "cp %p '/no such folder/%f'");
    try (TestMember one = TestMember.member("one", folder, own).asFirstPrimary()) {
      Archiving check =
          new Archiving(
              one.postgres.diagnostics()::walUsage, TIMEOUT, one.settings.dataDirectory());

      new Await(Duration.ofMillis(100))
          .holdsWithin(TIMEOUT, () -> remedy(check).filter(it -> it.contains("cp:")).isPresent());

      assertThat(remedy(check).orElseThrow())
          .contains("exit status 1: cp:", "/no such folder/", "No such file or directory");
    }
  }

  private static Optional<String> remedy(Archiving check) {
    return check.findings().stream()
        .filter(finding -> finding.code() == ProblemCode.ARCHIVING_FAILED)
        .map(Finding::remedy)
        .findFirst();
  }
}
