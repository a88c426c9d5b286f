package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SavedRulesetTest {
  @Test
  void onlyAFileThatDefinesTheFenceIsReported(@TempDir Path folder) throws IOException {
    Path saved =
        Files.writeString(
            folder.resolve("saved"), "flush ruleset\ntable inet regent_5432 { # progname nft\n}\n");
    Path own =
        Files.writeString(
            folder.resolve("own"), "# table inet regent_5432 {\ntable inet filter {\n}\n");

    assertThat(new SavedRuleset(List.of(own, folder, folder.resolve("missing"), saved)).findings())
        .extracting(Finding::problem)
        .singleElement()
        .asString()
        .startsWith(saved + " contains Regent's table");
  }
}
