package dev.regent.node.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.TypedCommand;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReloadCommandTest {
  private static String change(
      String member, String setting, String value, String result, String reason) {
    return """
        {"member": "%s", "setting": "%s", "value": "%s", "result": "%s", "reason": "%s"}"""
        .formatted(member, setting, value, result, reason);
  }

  private static TypedCommand reload(Path folder, String... changes) throws Exception {
    return exec(folder, new String[] {"reload"}, changes);
  }

  private static TypedCommand exec(Path folder, String[] words, String... changes)
      throws Exception {
    try (FakeMember member = FakeMember.start()) {
      String document =
          "{\"accepted\": true, \"changes\": [%s]}".formatted(String.join(", ", changes));
      member.answers("/regent/orders", 200, order -> document);
      return member.exec(folder, words);
    }
  }

  @Test
  void membersWithTheSameResultShareALine(@TempDir Path folder) throws Exception {
    assertThat(
            reload(
                folder,
                change("p", "replication.synchronous-commit", "on", "in-force", ""),
                change("s", "replication.synchronous-commit", "on", "in-force", ""),
                change("p", "postgres.settings.port", "", "needs-postgres-restart", "100"),
                change("p", "replication.synchronous-commit", "remote_write", "waits", "s does so"),
                change("a", "timing.lease", "2s", "needs-node-restart", ""),
                change("a", "timing.down-after", "9s", "overridden", "DOWN")))
        .isEqualTo(
            new TypedCommand(
                0,
                """
                p, s: replication.synchronous-commit = on is in force
                p: postgres.settings.port (not set) needs a restart of PostgreSQL; now 100
                p: replication.synchronous-commit = remote_write waits until s does so
                a: timing.lease = 2s needs a restart of the node
                a: timing.down-after = 9s is set by DOWN, which overrides the file
                """,
                ""));
    assertThat(reload(folder)).isEqualTo(new TypedCommand(0, "nothing has changed\n", ""));
  }

  @Test
  void aDifferenceIsAFailureOnlyOnRequest(@TempDir Path folder) throws Exception {
    String differs = change("p", "replication.strict", "true", "differs", "");
    String[] strictly = {"reload", "--strict"};
    TypedCommand typed = reload(folder, differs);
    assertThat(typed.status()).isZero();
    assertThat(typed.out()).contains("The members have different settings");
    assertThat(exec(folder, strictly, differs).status()).isOne();
    assertThat(exec(folder, strictly).status()).isZero();
  }

  @Test
  void aFileThatIsRefusedIsAFailure(@TempDir Path folder) throws Exception {
    assertThat(
            reload(
                folder,
                change("p", "", "", "refused", "nothing is changed: timing.leese: unknown key")))
        .isEqualTo(new TypedCommand(1, "p: nothing is changed: timing.leese: unknown key\n", ""));
  }
}
