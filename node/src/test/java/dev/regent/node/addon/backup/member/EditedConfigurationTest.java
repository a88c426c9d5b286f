package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.report.Change;
import dev.regent.node.database.config.KeptFiles;
import dev.regent.node.disk.Checksummed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EditedConfigurationTest {
  @Test
  void anEditIsReportedAndEntersTheHistoryWhenItIsReplaced(@TempDir Path folder)
      throws IOException {
    Path file = folder.resolve("pgbackrest.conf");
    EditedConfiguration check = new EditedConfiguration(file);
    KeptFiles kept = new KeptFiles(folder.resolve("data"));
    List<Change> history = new ArrayList<>();
    kept.onChange(history::add);
    assertThat(Checksummed.replace(file, "[global]\n")).isEmpty();
    assertThat(check.findings()).isEmpty();

    Files.writeString(file, "process-max=8\n", StandardOpenOption.APPEND);
    assertThat(check.findings().getFirst().remedy()).contains("regent.backup.options");

    assertThat(Checksummed.replace(file, "[global]\n")).isPresent();
    check.moveReplacedTo(kept);
    check.moveReplacedTo(kept);
    assertThat(check.findings()).isEmpty();
    assertThat(folder.resolve("data.kept/files/pgbackrest.conf.1"))
        .content()
        .endsWith("process-max=8\n");
    assertThat(history).hasSize(1);
  }
}
