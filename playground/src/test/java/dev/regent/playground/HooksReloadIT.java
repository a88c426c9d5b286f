package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Hooks and the log level change with {@code regent reload}. */
@OnPlayground(patient = true)
@Area("reconfiguration")
final class HooksReloadIT {
  @Test
  void aHookAndTheLogLevelChangeWithoutARestart(ProcessCluster cluster) throws Exception {
    Member standby = cluster.standby();
    Operator operator = new Operator(cluster.processes(), "arbiter");
    Path event = cluster.file(standby, "switchover.json");
    assertThat(Files.readString(standby.log())).doesNotContain(" DEBUG ");

    cluster.configure(
        "regent { log-level = debug, hooks.switchover = \"cat >%s\" }".formatted(event));
    assertThat(operator.exec("reload").out())
        .contains("log-level = debug is in force")
        .containsPattern("hooks.switchover.* is in force");
    assertThat(operator.exec("switchover").status()).isZero();

    cluster.await("the hook has run", now -> event.toFile().length() > 0);
    assertThat(event).content().contains(standby.name());
    assertThat(Files.readString(standby.log())).contains(" DEBUG ");
  }
}
