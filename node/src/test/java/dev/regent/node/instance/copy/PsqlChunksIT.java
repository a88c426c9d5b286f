package dev.regent.node.instance.copy;

import static dev.regent.node.postgres.sql.RemoteFiles.CHUNK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsPostgres
@Area("large-database")
final class PsqlChunksIT {
  @TempDir Path folder;

  @Test
  void eachReadReturnsItsOwnChunkWhateverWasPrefetched() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Path data = one.settings.dataDirectory();
      Files.writeString(data.resolve("long"), "a".repeat(CHUNK) + "b".repeat(CHUNK) + "c");
      Files.writeString(data.resolve("short"), "d");
      Commands commands =
          one.postgres
              .context()
              .versions()
              .commands()
              .with(one.sessions().clientEnvironment("test"));
      try (PsqlChunks chunks = new PsqlChunks(commands, "postgres")) {
        for (long index = 0; index < 4; index++) {
          chunks.prefetch("long", index * CHUNK);
        }
        assertThat(chunks.read("long", 0)).hasSize(CHUNK).containsOnly('a');
        assertThat(chunks.read("long", CHUNK)).hasSize(CHUNK).containsOnly('b');

        Files.writeString(data.resolve("long"), "e");
        assertThat(chunks.read("long", 0)).as("a chunk that is read again").containsExactly('e');

        chunks.prefetch("long", CHUNK);
        chunks.prefetch("missing", 0);
        assertThat(chunks.read("long", CHUNK)).as("after the truncation").isEmpty();
        assertThat(chunks.read("short", 0)).containsExactly('d');
      }
    }
  }
}
