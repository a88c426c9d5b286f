package dev.regent.node.addon.pooler.pgbouncer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLWarning;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A role's own settings cannot fill the pooler's heap. */
@NeedsPostgres
@Area("clients")
class DirectLoginIT {
  @TempDir Path folder;

  @Test
  void theLoginReceivesNoWarningAboutASettingOfTheRole() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      session.run("create role shop login password 'first'; set role shop");
      session.run(
          "alter role shop set default_text_search_config = '%s'".formatted("x".repeat(1 << 20)));

      try (Connection login =
          new DirectLogin(EffectiveSettings.of(""), "shop", "first")
              .open("127.0.0.1:" + one.settings.port(), "postgres", "prefer")) {
        SQLWarning warning = login.getWarnings();
        int length = 0;
        for (; warning != null; warning = warning.getNextWarning()) {
          length += String.valueOf(warning.getMessage()).length();
        }
        assertThat(length).isZero();
      }
    }
  }
}
