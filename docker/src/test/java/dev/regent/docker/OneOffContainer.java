package dev.regent.docker;

import java.util.ArrayList;
import java.util.List;

/**
 * Containers that run one command and exit, in the place of members and services that are stopped.
 */
public record OneOffContainer(Compose compose) {
  /** Runs a node for at most a minute, with an additional configuration line. */
  private static final String NODE =
      """
      { cat /etc/regent/application.conf; echo '%s'; } >/tmp/other.conf
      export REGENT_CONFIG=/tmp/other.conf
      exec timeout -s KILL 60 regent node""";

  /** Runs a member's node with an additional configuration line. */
  Program.Result nodeWith(Member member, String line) {
    return run(member.service(), "sh", "-ec", NODE.formatted(line));
  }

  /**
   * Starts a member of another cluster that has the same name and addresses, but its own authority.
   */
  Namesake namesakeOf(Member member) {
    String script =
        "regent certificates --folder /tmp/other --member %1$s=%2$s; "
                .formatted(member, member.address())
            + NODE.formatted("regent.tls.folder = /tmp/other/" + member);
    return new Namesake(
        run("--detach", member.service(), "sh", "-ec", script).orFail().output().strip());
  }

  /** The foreign member's container, which runs until it is closed. */
  record Namesake(String container) implements AutoCloseable {
    boolean runs() {
      return Program.docker("inspect", "--format", "{{.State.Running}}", container).equals("true");
    }

    @Override
    public void close() {
      Program.docker("rm", "--force", container);
    }
  }

  /** Runs a script on a member's volume. */
  Program.Result onVolumeOf(Member member, String script) {
    return run(member.service(), "sh", "-ec", script).orFail();
  }

  /** Runs a service, with these arguments in place of its own command, if there are any. */
  public Program.Result run(String service, String... words) {
    List<String> all = new ArrayList<>(List.of("run", "--rm", "--no-deps", "-T", service));
    all.addAll(List.of(words));
    return compose.run(all.toArray(String[]::new));
  }
}
