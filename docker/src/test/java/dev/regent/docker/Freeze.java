package dev.regent.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/**
 * Suspends all processes of a member with signals. Unlike {@link ContainerCluster#freeze}, this is
 * safe at any moment: {@code docker unpause} hangs if the pause has caught a health check that was
 * starting.
 */
public final class Freeze {
  /** The PID -1 means all processes in the container except this shell and PID 1. */
  private static final String SCRIPT =
      "kill -s STOP -- -1 && echo frozen; read -r end; kill -s CONT -- -1 && echo thawed";

  private final Process shell;

  private Freeze(Process shell) {
    this.shell = shell;
  }

  /** Returns when the member's processes are suspended. */
  public static Freeze of(Member member) {
    String container = Compose.container(member);
    Freeze freeze =
        new Freeze(
            Program.open(
                List.of("docker", "exec", "--interactive", container, "sh", "-c", SCRIPT)));
    freeze.expect("frozen");
    return freeze;
  }

  /** Returns when the processes run again. */
  public void end() {
    try {
      shell.getOutputStream().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    expect("thawed");
  }

  private void expect(String line) {
    try {
      assertThat(shell.inputReader(UTF_8).readLine()).isEqualTo(line);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
