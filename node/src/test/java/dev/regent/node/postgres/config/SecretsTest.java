package dev.regent.node.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.io.TempDir;

final class SecretsTest {
  private static final int THREADS = 8;

  @TempDir Path folder;

  @RepeatedTest(10)
  void severalThreadsCanCreateThePasswordFileAtOnce() throws Exception {
    Files.writeString(folder.resolve("replicator"), "first-secret");
    Files.writeString(folder.resolve("rewind"), "second-secret");
    CyclicBarrier start = new CyclicBarrier(THREADS);
    Callable<String> refresh =
        () -> {
          Secrets secrets = new Secrets(folder, folder.resolve("data"));
          start.await();
          return Files.readString(secrets.refreshPasswordFile());
        };
    try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      for (Future<String> content : threads.invokeAll(Collections.nCopies(THREADS, refresh))) {
        assertThat(content.get())
            .isEqualTo("*:*:*:replicator:first-secret\n*:*:*:rewind:second-secret\n");
      }
    }
  }
}
