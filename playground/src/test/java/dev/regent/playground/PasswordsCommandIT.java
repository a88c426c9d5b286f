package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import org.junit.jupiter.api.Test;

@OnPlayground(patient = true)
@Area("outside-edits")
final class PasswordsCommandIT {
  @Test
  void aPasswordSetWithSqlIsKeptAfterASwitchoverUntilItsRoleIsNamed(ProcessCluster cluster)
      throws Exception {
    cluster.sql(cluster.primary(), "alter role app password 'rotated'");
    cluster.run("switchover");
    Member primary = cluster.primary();
    Operator operator = new Operator(cluster.processes(), primary.name());

    assertThat(operator.exec("passwords").out()).contains("run regent passwords app");
    SqlSession.of(primary, "app", "app", "rotated").close();

    assertThat(operator.exec("passwords", "superuser").status()).isEqualTo(2);
    assertThat(operator.exec("passwords", "app").out()).isEqualTo("Passwords changed: app\n");
    SqlSession.of(primary, cluster.processes().passwordFile()).close();
  }
}
