package dev.regent.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GeneratedFileTest {
  @TempDir Path folder;

  @Test
  void eachEditIsKeptInItsOwnEncoding() throws IOException {
    GeneratedFile file = new GeneratedFile(folder.resolve("a.conf"));
    List<byte[]> edits = List.of(new byte[0], "a=2\r\n".getBytes(StandardCharsets.UTF_16));
    assertThat(file.replace("a=1\n")).isEmpty();

    for (byte[] edit : edits) {
      Files.write(file.path(), edit);
      assertThat(file.isEdited()).isTrue();
      assertThat(file.replace("a=1\n")).isPresent();
    }

    assertThat(file.isEdited()).isFalse();
    assertThat(file.copies()).map(Files::readAllBytes).containsExactlyElementsOf(edits);
  }

  @Test
  void neitherAFileOfAnEarlierVersionNorADeletedFileIsAnEdit() throws IOException {
    GeneratedFile file = new GeneratedFile(Files.writeString(folder.resolve("a.conf"), "a=0\n"));
    assertThat(file.replace("a=1\n")).isEmpty();

    Files.delete(file.path());

    assertThat(file.replace("a=1\n")).isEmpty();
    assertThat(file.path()).hasContent("a=1");
  }
}
