package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.MemberJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastCrashTest {
  /** This is the start of a crash log of Java 25. */
  private static final String OUT_OF_MEMORY =
      """
      #
      # A fatal error has been detected by the Java Runtime Environment:
      #
      #  Internal Error (debug.cpp:289), pid=16667, tid=16830
      #  fatal error: OutOfMemory encountered: Java heap space
      #
      ---------------  T H R E A D  ---------------

      Current thread (0x00007f7114356ab0):  JavaThread "postgresql's log"        [_thread_in_vm, id=16830]

      Java frames: (J=compiled Java code, j=interpreted, Vv=VM code)
      J 272 c1 java.util.Arrays.copyOf([BI)[B java.base@25.0.3 (33 bytes) @ 0x00007f7103546521
      j  dev.regent.node.instance.process.Postmaster.pump(Ljava/lang/Process;)V+18
      j  dev.regent.node.instance.process.Postmaster.lambda$start$0(Ljava/lang/Process;)V+2
      """;

  @Test
  void theCrashReportNamesTheThreadAndMethodThatRanOutOfMemory(@TempDir Path folder)
      throws IOException {
    Path file = Files.writeString(folder.resolve("crash.log"), OUT_OF_MEMORY);
    assertThat(LastCrash.in(file))
        .isEqualTo(
            "OutOfMemory encountered: Java heap space, \"postgresql's log\","
                + " dev.regent.node.instance.process.Postmaster.pump");
  }

  /** A program that allocates memory until it runs out. */
  static final class Greedy {
    private Greedy() {}

    public static void main(String[] arguments) throws Exception {
      List<byte[]> kept = new ArrayList<>();
      Thread thread =
          new Thread(
              () -> {
                while (kept.size() < Integer.MAX_VALUE) {
                  kept.add(new byte[1 << 20]);
                }
              },
              arguments[0]);
      thread.start();
      thread.join();
    }
  }

  /** The unit does not restart the node after the other statuses, which need an operator's fix. */
  @Test
  void aNodeThatRunsOutOfMemoryExitsForARestartAndRecordsTheCause(@TempDir Path folder)
      throws Exception {
    Path file = folder.resolve("crash.log");
    MemberJvm ended = MemberJvm.run(Greedy.class, List.of("-XX:ErrorFile=" + file), "greedy");
    assertThat(ended.status()).isNotIn(0, 3, 78);
    assertThat(LastCrash.in(file)).contains("OutOfMemory", "\"greedy\"", "LastCrashTest$Greedy");
  }
}
