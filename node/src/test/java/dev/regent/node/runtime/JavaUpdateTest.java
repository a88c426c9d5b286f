package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.MemberJvm;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaUpdateTest {
  /** The program that runs while its JDK is replaced file by file, as by a package update. */
  static final class Member {
    private Member() {}

    public static void main(String[] arguments) throws Exception {
      SpawnHelper.pin();
      System.gc();
      for (String file : List.of("jspawnhelper", "modules", "libjava.so", "server/libjvm.so")) {
        Path next = Files.writeString(Path.of(arguments[0], "next"), "of another version");
        Files.move(next, Path.of(arguments[0], "lib", file), StandardCopyOption.REPLACE_EXISTING);
      }
      System.out.println("true: " + new ProcessBuilder("true").start().waitFor());
      Field mechanism = Class.forName("java.lang.ProcessImpl").getDeclaredField("launchMechanism");
      mechanism.setAccessible(true);
      System.out.println("mechanism: " + mechanism.get(null));
    }
  }

  /** The fence must be able to start nft, or it would block all clients. */
  @Test
  void aNodeStartsProgramsWithoutForkAfterAnUpdateOfItsJava(@TempDir Path java) throws Exception {
    for (String part : List.of("bin", "conf", "lib")) {
      String from = Path.of(System.getProperty("java.home"), part).toString();
      assertThat(new ProcessBuilder("cp", "-RL", from, java.toString()).start().waitFor()).isZero();
    }
    assertThat(MemberJvm.run(java, Member.class, List.of(), java.toString()).output())
        .contains("true: 0", "mechanism: POSIX_SPAWN");
  }
}
