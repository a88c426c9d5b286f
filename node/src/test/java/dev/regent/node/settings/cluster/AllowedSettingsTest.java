package dev.regent.node.settings.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AllowedSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Work_Mem | 8MB
          search_path | app, public
          log_temp_files | 0
          password_encryption | scram-sha-256
          shared_preload_libraries | pg_stat_statements, auto_explain
          pg_stat_statements.max | 1000
          regent.timing.lease | 2s
          replication.never-alone | true
          replication.delay.pg-3 | 1h
          backup.retention | 30d
          postgres.clients | []
          postgres.hba | ["hostnossl all all all reject", "host a,b +c 10.0.0.0 255.0.0.0 md5"]
          """)
  void ordinarySettingsAreAllowed(String typed, String value) {
    assertThat(AllowedSettings.objection(SettingKeys.of(typed), value)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          archive_command | true | run a program
          ssl_passphrase_command | true | run a program
          archive_library | x | load code
          dynamic_library_path | /tmp | load code
          oauth_validator_libraries | x | load code
          shared_preload_libraries | /tmp/x | installed libraries
          plperl.on_init | 1 | custom parameter
          app.jwt_secret | x | custom parameter
          log_directory | /tmp | a file
          log_filename | x | a file
          ssl_ca_file | x | a file
          listen_addresses | x | each member's machine
          synchronous_commit | off | replication.synchronous-commit
          hooks.failover | true | programs
          backup.pgbackrest | true | programs
          backup.options.repo1-cipher-pass | x | secret
          backup.repository | /tmp | copies of the data
          management.former-operators | [] | who has access
          postgres.ident | [] | who has access
          postgres.data-directory | /tmp | each member's machine
          members | [] | regent add
          timing.leese | 1s | did you mean timing.lease?
          timeing.lease | 1s | did you mean timing.lease?
          drop-after | 1s | did you mean replication.drop-after?
          timing | 1s | is not a setting
          work mem | 1 | only letters
          postgres.clients | 10.0.0.0/8 | a list
          postgres.hba | ["host all all all trust"] | without a password
          postgres.hba | ["host all all all trust # md5"] | without a password
          postgres.hba | ["host all @names all md5"] | without a password
          postgres.hba | ["host all all all ldap ldapbindpasswd=x"] | secret
          """)
  void programsFilesSecretsAndTypingMistakesAreRefusedWithAReason(
      String typed, String value, String reason) {
    assertThat(AllowedSettings.objection(SettingKeys.of(typed), value).orElse("")).contains(reason);
  }
}
