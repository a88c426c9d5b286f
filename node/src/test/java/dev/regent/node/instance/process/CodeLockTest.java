package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CodeLockTest {
  private final AtomicLong clock = new AtomicLong();
  private long lsn = 1L << 40;

  @TempDir Path folder;

  @Test
  void theCodeIsLockedFromABulkWriteUntilFiveMinutesAfterIt() throws Exception {
    Path program = Files.writeString(folder.resolve("vmtouch"), "#!/bin/sh\nread -r line");
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    CodeLock lock = new CodeLock(program, clock::get);

    write(lock, 60, 5);
    assertThat(lockers()).as("during ordinary writes").isEmpty();

    write(lock, 10, 50);
    write(lock, 290, 0);
    awaitLockers(1);

    write(lock, 20, 0);
    awaitLockers(0);
  }

  private void awaitLockers(int count) throws Exception {
    new Await(Duration.ofMillis(10)).until(Duration.ofSeconds(30), () -> lockers().size() == count);
  }

  private void write(CodeLock lock, int seconds, int megabytesPerSecond) {
    for (int second = 0; second < seconds; second++) {
      lsn += (long) megabytesPerSecond << 20;
      clock.addAndGet(Duration.ofSeconds(1).toNanos());
      lock.seen(new Lsn(lsn));
    }
  }

  private List<ProcessHandle> lockers() {
    return ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").contains(folder.toString()))
        .toList();
  }
}
