package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.node.MemberJvm;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnprivilegedTest {
  private static final List<String> INSPECTION =
      List.of("grep", "-E", "^(CapAmb|NoNewPrivs):", "/proc/self/status");

  private static String run(List<String> command) throws Exception {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /** A program that inspects itself as another process of the same user would. */
  static final class Member {
    private Member() {}

    public static void main(String[] arguments) throws Exception {
      String own = Long.toString(ProcessHandle.current().pid());
      System.out.println(run(List.of(arguments[0], own, "VM.version")));
    }
  }

  /** Such code would have the node's privileges, including the right to change the firewall. */
  @Test
  void noProgramCanAttachToTheNodesJvm() throws Exception {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    assertThat(MemberJvm.run(Member.class, List.of("-XX:-DisableAttachMechanism"), jcmd).output())
        .contains("JDK " + Runtime.version().feature());
    assertThat(MemberJvm.run(Member.class, List.of(), jcmd).output())
        .contains("Exception")
        .doesNotContain("JDK " + Runtime.version().feature());
  }

  /** The systemd unit gives the node this right, and a database superuser can run any program. */
  @Test
  void noProgramInheritsTheRightToChangeTheFirewall() throws Exception {
    List<String> asInTheUnit =
        new ArrayList<>(
            List.of("setpriv", "--inh-caps=+net_admin", "--ambient-caps=+net_admin", "--"));
    asInTheUnit.addAll(INSPECTION);
    assumeTrue(run(asInTheUnit).contains("CapAmb:\t0000000000001000"), "only root can give it");
    asInTheUnit.subList(4, asInTheUnit.size()).clear();
    asInTheUnit.addAll(Unprivileged.command(INSPECTION));
    assertThat(run(asInTheUnit)).contains("CapAmb:\t0000000000000000", "NoNewPrivs:\t1");
  }
}
