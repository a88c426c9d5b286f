package dev.regent.node.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.postgres.TestMember;
import dev.regent.node.postgres.api.PendingSetting;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the settings of a running server. */
@NeedsPostgres
class ReconfigurationIT {
  @TempDir Path folder;

  private static PostgresSettings with(TestMember member, String level, Map<String, String> own) {
    return PostgresSettingsBuilder.from(member.settings).synchronousCommit(level).own(own).build();
  }

  private static String shown(Connection session, String setting) throws SQLException {
    try (Statement statement = session.createStatement();
        ResultSet rows = statement.executeQuery("show " + setting)) {
      rows.next();
      return rows.getString(1);
    }
  }

  @Test
  void whatCanChangeIsInForceInOpenSessionsAndTheRestIsNamed() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Connection session = one.app()) {
      assertThat(shown(session, "synchronous_commit")).isEqualTo("on");

      assertThat(
              one.ask(
                  "configure",
                  one.postgres.configure(
                      with(
                          one,
                          "remote_apply",
                          Map.of("work_mem", "7MB", "max_connections", "40")))))
          .containsExactly(new PendingSetting("max_connections", "30", true));
      assertThat(shown(session, "synchronous_commit")).isEqualTo("remote_apply");
      assertThat(shown(session, "work_mem")).isEqualTo("7MB");
      assertThat(one.postgres.synchronousCommit()).isEqualTo("remote_apply");

      one.ask("stop", one.postgres.stop());
      one.ask("start", one.postgres.start());
      try (Connection later = one.app()) {
        assertThat(shown(later, "max_connections")).isEqualTo("40");
      }
    }
  }

  /**
   * Every start is a recovery, which rejects limits below those of the primary that wrote the WAL.
   */
  @Test
  void whatNoStartCanLowerIsNamed() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      assertThat(
              one.ask(
                  "configure",
                  one.postgres.configure(with(one, "on", Map.of("max_connections", "20")))))
          .containsExactly(new PendingSetting("max_connections", "30", false));
    }
  }

  @Test
  void aMistakeChangesNothing() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Connection session = one.app()) {
      for (Map<String, String> mistake :
          List.of(
              Map.of("max_connections", "30", "work_mem", "much"),
              Map.of("max_connections", "30", "wrok_mem", "7MB"),
              Map.of("max_connections", "30", "shared_preload_libraries", "pg_sat_statements"),
              Map.of("max_connections", "30", "fsync", "off"),
              // Each setting is valid alone, but no server starts with the combination.
              Map.of("max_connections", "30", "wal_level", "minimal"),
              Map.of("max_connections", "30", "superuser_reserved_connections", "30"),
              Map.of("max_connections", "30", "session_preload_libraries", "no_library"),
              Map.of("max_connections", "30", "shared_buffers", "900GB"))) {
        assertThatThrownBy(
                () -> one.ask("configure", one.postgres.configure(with(one, "off", mistake))))
            .hasMessageContaining(
                mistake.keySet().stream()
                    .filter(name -> !name.equals("max_connections"))
                    .findFirst()
                    .orElseThrow());
        assertThat(shown(session, "synchronous_commit")).isEqualTo("on");
        assertThat(one.postgres.synchronousCommit()).isEqualTo("on");
      }
    }
  }

  @Test
  void whatIsTakenOutAgainNeedsNoRestartAndBlocksNothing() throws Exception {
    Map<String, String> libraries =
        Map.of("Shared_Preload_Libraries", "auto_explain", "max_connections", "30");
    try (TestMember one = TestMember.member("one", folder, libraries).asFirstPrimary();
        Connection session = one.app()) {
      assertThat(
              one.ask(
                  "write",
                  one.postgres.configure(
                      with(
                          one,
                          "on",
                          Map.of(
                              "max_connections",
                              "30",
                              "shared_preload_libraries",
                              "auto_explain",
                              "track_commit_timestamp",
                              "on")))))
          .containsExactly(new PendingSetting("track_commit_timestamp", "off", true));
      assertThat(one.ask("take out", one.postgres.configure(with(one, "on", libraries)))).isEmpty();

      assertThat(
              one.ask(
                  "take out what is in force",
                  one.postgres.configure(with(one, "on", Map.of("work_mem", "7MB")))))
          .containsExactly(
              new PendingSetting("max_connections", "30", true),
              new PendingSetting("shared_preload_libraries", "auto_explain", true));
      assertThat(shown(session, "work_mem")).isEqualTo("7MB");
    }
  }

  /** The first error is found before the start, and the second during the start. */
  @Test
  void aFileWithWhichNoServerStartsIsSetAside() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      PostgresSettings right = with(one, "on", Map.of("max_connections", "30", "jit", "off"));
      one.ask("change", one.postgres.configure(right));
      PostgresSettings.Clients unreadable =
          new PostgresSettings.Clients(List.of(), List.of("host all all 127.0.0.1/32 ldap"));
      for (PostgresSettings wrong :
          List.of(
              with(one, "on", Map.of("wal_level", "minimal")),
              PostgresSettingsBuilder.from(one.settings).clients(unreadable).build())) {
        one.ask("stop", one.postgres.stop());
        one.postgres = one.reborn(wrong);
        one.ask("start", one.postgres.start());

        assertThat(one.postgres.settingsProblem())
            .hasValueSatisfying(
                trouble -> assertThat(trouble.problem()).containsAnyOf("wal_level", "pg_hba.conf"));
        try (Connection session = one.app()) {
          assertThat(shown(session, "max_connections")).isEqualTo("30");
          assertThat(shown(session, "jit")).isEqualTo("off");
        }
        one.ask("correct", one.postgres.configure(right));
        assertThat(one.postgres.settingsProblem()).isEmpty();
      }
    }
  }

  /** The running server would keep its old lines, and the next one would not start. */
  @Test
  void aLineForClientsThatPostgresCannotReadChangesNothing() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      PostgresSettings.Clients clients = one.settings.clients();
      PostgresSettings wrong =
          PostgresSettingsBuilder.from(one.settings)
              .clients(
                  new PostgresSettings.Clients(
                      clients.networks(), List.of("host all all 10.0.0.0/8 ldap")))
              .build();
      assertThatThrownBy(() -> one.ask("configure", one.postgres.configure(wrong)))
          .hasMessageContaining("PostgreSQL cannot read pg_hba.conf");

      one.ask("stop", one.postgres.stop());
      one.ask("start", one.postgres.start());
    }
  }
}
