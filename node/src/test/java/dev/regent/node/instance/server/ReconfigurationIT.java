package dev.regent.node.instance.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.instance.api.PendingSetting;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the settings of a running server. */
@NeedsPostgres
@Area("postgres")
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
  void reloadableSettingsReachOpenSessionsAndTheOthersAreReportedAsPending() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Connection session = one.app()) {
      assertThat(shown(session, "synchronous_commit")).isEqualTo("on");

      assertThat(
              one.ask(
                  "configure",
                  one.postgres
                      .settings()
                      .configure(
                          with(
                              one,
                              "remote_apply",
                              Map.of("work_mem", "7MB", "max_connections", "40")))))
          .containsExactly(new PendingSetting("max_connections", "30", true));
      assertThat(shown(session, "synchronous_commit")).isEqualTo("remote_apply");
      assertThat(shown(session, "work_mem")).isEqualTo("7MB");
      assertThat(one.postgres.replication().synchronousCommit()).isEqualTo("remote_apply");

      PostgresSettings valid = with(one, "on", Map.of("work_mem", "9MB"));
      assertThat(one.ask("validate", one.postgres.settings().validate(valid))).isTrue();
      PostgresSettings reserved = with(one, "on", Map.of("fsync", "off"));
      assertThatThrownBy(() -> one.ask("validate", one.postgres.settings().validate(reserved)))
          .hasMessageContaining("fsync is set by Regent");
      assertThat(shown(session, "work_mem")).as("a validation changes nothing").isEqualTo("7MB");
      assertThat(one.ask("pending", one.postgres.settings().pendingSettings()))
          .containsExactly(new PendingSetting("max_connections", "30", true));

      one.ask("stop", one.postgres.server().stop());
      one.ask("start", one.postgres.server().start());
      try (Connection later = one.app()) {
        assertThat(shown(later, "max_connections")).isEqualTo("40");
      }
    }
  }

  @Test
  void aLimitIsLoweredByARequestedStartAndAPromotion() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      PostgresSettings lower =
          with(one, "on", Map.of("max_connections", "20", "max_wal_senders", "5"));
      assertThat(one.ask("configure", one.postgres.settings().configure(lower)))
          .containsExactly(
              new PendingSetting("max_connections", "30", true),
              new PendingSetting("max_wal_senders", "20", true));

      one.ask("stop", one.postgres.server().stop());
      one.ask("start", one.postgres.server().start());
      try (Connection session = one.app()) {
        assertThat(shown(session, "max_connections")).as("on a hot standby").isEqualTo("30");
      }

      one.postgres.server().lowerLimitsAtNextStart(true);
      one.ask("stop", one.postgres.server().stop());
      one.ask("start", one.postgres.server().start());
      assertThat(one.postgres.diagnostics().standbyProblems())
          .extracting(Finding::code)
          .containsExactly(ProblemCode.LIMITS_BEING_LOWERED);
      one.promote(new Epoch(2));

      try (Connection session = one.app()) {
        assertThat(shown(session, "max_connections")).isEqualTo("20");
        assertThat(shown(session, "max_wal_senders")).isEqualTo("15");
      }
      assertThat(one.postgres.diagnostics().standbyProblems()).isEmpty();
      assertThat(one.ask("configure", one.postgres.settings().configure(lower))).isEmpty();
    }
  }

  @Test
  void aUserNameMapAdmitsACertificateAsARole() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Path tls = one.settings.tls().folder();
      Map<String, String> own =
          Map.of("max_connections", "30", "ssl_ca_file", tls + "/authority.crt");
      Function<String, PostgresSettings> mapping =
          map ->
              PostgresSettingsBuilder.from(one.settings)
                  .own(own)
                  .clients(
                      new PostgresSettings.Clients(
                          List.of(),
                          List.of("hostssl app app 127.0.0.1/32 cert map=staff"),
                          List.of(map),
                          Optional.empty()))
                  .build();
      Commands commands = new Commands(one.settings.binaries());
      List<String> login =
          List.of(
              "psql",
              "-XAtwc",
              "select current_user",
              "host=127.0.0.1 port=%d user=app sslcert=%2$s/member.crt sslkey=%2$s/member.key"
                  .formatted(one.settings.port(), tls));

      one.ask("configure", one.postgres.settings().configure(mapping.apply("staff two app")));
      assertThatThrownBy(() -> commands.run(Duration.ofMinutes(1), login))
          .hasMessageContaining("certificate authentication failed");
      one.ask("configure", one.postgres.settings().configure(mapping.apply("staff /^on.$ app")));
      assertThatThrownBy(
              () ->
                  one.ask(
                      "configure",
                      one.postgres.settings().configure(mapping.apply("staff /( app"))))
          .hasMessageContaining("PostgreSQL cannot read pg_ident.conf");

      assertThat(commands.run(Duration.ofMinutes(1), login)).isEqualTo("app");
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
                () ->
                    one.ask(
                        "configure", one.postgres.settings().configure(with(one, "off", mistake))))
            .hasMessageContaining(
                mistake.keySet().stream()
                    .filter(name -> !name.equals("max_connections"))
                    .findFirst()
                    .orElseThrow());
        assertThat(shown(session, "synchronous_commit")).isEqualTo("on");
        assertThat(one.postgres.replication().synchronousCommit()).isEqualTo("on");
      }
    }
  }

  @Test
  void settingsThatFailLateInAStartOrInEachLoginAreRejected() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Map<Map<String, String>, String> errors =
          Map.of(
              Map.of("ssl_ciphers", "TLS_AES_256_GCM_SHA384"), "ssl_ciphers",
              Map.of("ssl_min_protocol_version", "TLSv1.3", "ssl_max_protocol_version", "TLSv1.2"),
                  "protocol version",
              Map.of("ssl_ca_file", "missing.crt"), "missing.crt",
              Map.of("unix_socket_directories", folder + "/missing"), "lock file",
              Map.of("unix_socket_group", "no_such_group"), "Unix-domain sockets",
              Map.of("logging_collector", "on", "log_directory", folder + "/no/such"),
                  "log_directory",
              Map.of("local_preload_libraries", "auto_explain"), "local_preload_libraries");
      errors.forEach(
          (own, error) ->
              assertThatThrownBy(
                      () ->
                          one.ask(
                              "validate", one.postgres.settings().validate(with(one, "on", own))))
                  .hasMessageContaining(error));

      Files.copy(
          one.settings.tls().folder().resolve("authority.crt"),
          one.settings.dataDirectory().resolve("root.crt"));
      Map<String, String> valid =
          Map.of("ssl_ca_file", "root.crt", "session_preload_libraries", "auto_explain, plpgsql");
      assertThat(one.ask("validate", one.postgres.settings().validate(with(one, "on", valid))))
          .isTrue();

      one.superuserText(
          "select count(pg_create_physical_replication_slot('s' || n)) from generate_series(1, %d) n"
              .formatted(Configuration.OF_MEMBERS + 2));
      PostgresSettings fewSlots = with(one, "on", Map.of("max_replication_slots", "1"));
      assertThatThrownBy(() -> one.ask("validate", one.postgres.settings().validate(fewSlots)))
          .hasMessageContaining("max_replication_slots is too low");
    }
  }

  @Test
  void revertingAPendingSettingNeedsNoRestartAndBlocksNoReload() throws Exception {
    Map<String, String> libraries =
        Map.of("Shared_Preload_Libraries", "auto_explain", "max_connections", "30");
    try (TestMember one = TestMember.member("one", folder, libraries).asFirstPrimary();
        Connection session = one.app()) {
      assertThat(
              one.ask(
                  "write",
                  one.postgres
                      .settings()
                      .configure(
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
      assertThat(one.ask("take out", one.postgres.settings().configure(with(one, "on", libraries))))
          .isEmpty();

      assertThat(
              one.ask(
                  "take out what is in force",
                  one.postgres.settings().configure(with(one, "on", Map.of("work_mem", "7MB")))))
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
      one.ask("change", one.postgres.settings().configure(right));
      PostgresSettings.Clients unreadable =
          new PostgresSettings.Clients(List.of(), List.of("host all all 127.0.0.1/32 ldap"));
      for (PostgresSettings wrong :
          List.of(
              with(one, "on", Map.of("wal_level", "minimal")),
              PostgresSettingsBuilder.from(one.settings).clients(unreadable).build())) {
        one.ask("stop", one.postgres.server().stop());
        one.postgres = one.reborn(wrong);
        one.ask("start", one.postgres.server().start());

        assertThat(one.postgres.diagnostics().settingsProblem())
            .hasValueSatisfying(
                trouble -> assertThat(trouble.problem()).containsAnyOf("wal_level", "pg_hba.conf"));
        try (Connection session = one.app()) {
          assertThat(shown(session, "max_connections")).isEqualTo("30");
          assertThat(shown(session, "jit")).isEqualTo("off");
        }
        one.ask("correct", one.postgres.settings().configure(right));
        assertThat(one.postgres.diagnostics().settingsProblem()).isEmpty();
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
      assertThatThrownBy(() -> one.ask("configure", one.postgres.settings().configure(wrong)))
          .hasMessageContaining("PostgreSQL cannot read pg_hba.conf");

      one.ask("stop", one.postgres.server().stop());
      one.ask("start", one.postgres.server().start());
    }
  }
}
