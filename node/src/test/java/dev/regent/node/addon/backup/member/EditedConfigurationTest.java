package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.report.Change;
import dev.regent.node.disk.GeneratedFile;
import dev.regent.node.postgres.config.KeptFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EditedConfigurationTest {
  @ParameterizedTest
  @CsvSource({
    "pgbackrest.conf, backup.options",
    "command.conf, backup.options",
    "server.conf, backup.options",
    "second-pgbackrest.conf, backup.second.options"
  })
  void anEditIsReportedAndEntersTheHistoryWhenItIsReplaced(
      String name, String setting, @TempDir Path folder) throws IOException {
    Path file = folder.resolve(name);
    EditedConfiguration check = new EditedConfiguration(folder);
    KeptFiles kept = new KeptFiles(folder.resolve("data"));
    List<Change> history = new ArrayList<>();
    kept.onChange(history::add);
    assertThat(new GeneratedFile(file).replace("[global]\n")).isEmpty();
    assertThat(check.findings()).isEmpty();

    Files.writeString(file, "process-max=8\n", StandardOpenOption.APPEND);
    assertThat(check.findings().getFirst().remedy()).contains("regent." + setting);

    assertThat(new GeneratedFile(file).replace("[global]\n")).isPresent();
    check.moveReplacedTo(kept);
    check.moveReplacedTo(kept);
    assertThat(check.findings()).isEmpty();
    assertThat(folder.resolve("data.kept/files/" + name + ".1"))
        .content()
        .endsWith("process-max=8\n");
    assertThat(history).hasSize(1);
  }
}
