package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ShellTest {
  private static final List<String> LOCAL = List.of("sh");

  @Test
  void keepsOutputStatusAndErrorsApart() {
    try (Shell shell = new Shell(LOCAL, TestCluster.TIMEOUT)) {
      assertThat(shell.run("sh", "-c", "cat; echo \"$0\"; echo bad >&2; exit 3", "it's\n$HOME"))
          .returns("it's\n$HOME\n", Program.Result::output)
          .returns(3, Program.Result::status)
          .returns("bad", Program.Result::errors);
      assertThat(shell.run("true")).isEqualTo(new Program.Result(List.of("true"), 0, "", ""));
    }
  }

  @Test
  void failsAProgramWhoseShellDiesAndOpensAnotherShell() {
    try (Shell shell = new Shell(LOCAL, TestCluster.TIMEOUT)) {
      assertThat(shell.run("eval", "kill -KILL $$").status()).isEqualTo(-1);
      assertThat(shell.run("echo", "again").orFail().output()).isEqualTo("again\n");
    }
  }

  @Test
  void failsAProgramAfterTheDeadline() {
    try (Shell shell = new Shell(LOCAL, Duration.ofMillis(100))) {
      assertThat(shell.run("eval", "kill -STOP $$").status()).isEqualTo(-1);
    }
  }
}
