package dev.regent.node.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets this process start programs with {@code posix_spawn} instead of {@code fork}. During a fork,
 * every page fault of every thread waits, and the fork itself waits for a lock that exiting
 * backends can hold for many seconds.
 *
 * <p>The JDK's {@code posix_spawn} runs its program {@code jspawnhelper}, which must match the JVM
 * exactly. This class keeps that file open, so that it survives an update of Java.
 */
public final class SpawnHelper {
  private static final Logger LOG = LoggerFactory.getLogger(SpawnHelper.class);

  /** This reference keeps the garbage collector from closing the file. */
  private static @Nullable InputStream pinned;

  private SpawnHelper() {}

  /** Call this before the first program starts. On a failure, the JVM's options stay in force. */
  public static synchronized void pin() {
    if (pinned != null) {
      return;
    }
    try {
      // The class reads the property when it is initialized, which only the field's get() causes.
      Field field =
          Class.forName("java.lang.ProcessImpl", false, null).getDeclaredField("helperpath");
      field.setAccessible(true);
      Path helper = Path.of(System.getProperty("java.home"), "lib", "jspawnhelper");
      pinned = Files.newInputStream(helper);
      byte[] path = (descriptorOf(helper.toRealPath()) + "\0").getBytes(StandardCharsets.US_ASCII);
      if (field.getType() != byte[].class
          || path.length > helper.toString().length()
          || !Files.isExecutable(helper)) {
        throw new IOException("cannot replace the path of " + helper);
      }
      System.setProperty("jdk.lang.Process.launchMechanism", "POSIX_SPAWN");
      System.arraycopy(path, 0, field.get(null), 0, path.length);
    } catch (IOException | ReflectiveOperationException | InaccessibleObjectException e) {
      LOG.warn(
          "starting a program may pause this node under load. Start Java with the options in node.options: {}",
          Failures.describe(e));
    }
  }

  private static Path descriptorOf(Path file) throws IOException {
    try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
      return all.filter(it -> linksTo(it, file))
          .findFirst()
          .orElseThrow(() -> new IOException("/proc does not list " + file));
    }
  }

  private static boolean linksTo(Path descriptor, Path file) {
    try {
      return Files.readSymbolicLink(descriptor).equals(file);
    } catch (IOException e) {
      return false; // Another thread has closed it.
    }
  }
}
