package dev.regent.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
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
  void severalThreadsCanReplaceTheFileAtOnce() throws Exception {
    GeneratedFile file = new GeneratedFile(folder.resolve("a.conf"));
    List<Callable<Optional<Path>>> writers =
        IntStream.range(0, 40)
            .<Callable<Optional<Path>>>mapToObj(number -> () -> file.replace("a=" + number))
            .toList();
    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      for (Future<Optional<Path>> edited : threads.invokeAll(writers)) {
        assertThat(edited.get()).isEmpty();
      }
    }
    assertThat(file.isEdited()).isFalse();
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
