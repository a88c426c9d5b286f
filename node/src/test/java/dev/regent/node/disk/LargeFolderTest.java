package dev.regent.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.MemberJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses very long paths, so that few files take as much memory as 200,000 files usually do. */
class LargeFolderTest {
  static final class Member {
    private Member() {}

    public static void main(String[] arguments) throws Exception {
      Path folder = Path.of(arguments[0]);
      System.out.printf(
          "%s %s %d",
          FileModes.restore(folder, 1), Durable.isReadable(folder), Durable.sizeOf(folder));
    }
  }

  @Test
  void theChecksOfADataDirectoryDoNotCollectItsFiles(@TempDir Path root) throws Exception {
    Path folder = Files.createDirectories(root.resolve(("x".repeat(250) + "/").repeat(15)));
    for (int file = 0; file < 6000; file++) {
      Files.createFile(folder.resolve(Integer.toString(file)));
    }

    MemberJvm ended =
        MemberJvm.run(
            Member.class,
            List.of("-Xmx16m", "-XX:MaxNewSize=4m", "-XX:-CrashOnOutOfMemoryError"),
            folder.toString());

    assertThat(ended.output()).endsWith("false true 0");
  }
}
