package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.settings.syntax.Variables;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each line is either read as its author meant it, or reported with a correction. */
class MisreadLinesTest {
  private static final String MEMBERS =
      """
      regent.member = b
      regent.members = [
        {name = a, role = data, host = 127.0.0.1}, {name = b, role = data, host = 127.0.0.2}
        {name = c, role = arbiter, host = 127.0.0.3}
      ]
      """;

  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          replication.strict = true                | did you mean regent.replication.strict?
          postgres.clients = ["10.0.0.0/8"]        | did you mean regent.postgres.clients?
          postgres.settings { work_mem = 7MB }     | did you mean regent.postgres.settings.work_mem?
          work_mem = 7MB                           | did you mean regent.postgres.settings.work_mem?
          lease = 2s                               | did you mean regent.timing.lease?
          Regent.timing.lease = 2s                 | did you mean regent.timing.lease?
          regnet.timing.lease = 2s                 | did you mean regent.timing.lease?
          "regent.replication.strict" = true       | did you mean regent.replication.strict?
          ttl = 30                                 | move it there or remove it
          regent.timing.handover = 30              | is read as milliseconds: write 30s or 30ms
          regent.timing.lease = "30"               | is read as milliseconds: write 30s or 30ms
          regent.replication.delay.a = 3600        | is read as milliseconds: write 3600s or 3600ms
          regent.replication.confirmations = 1.5   | is read as 1: write a whole number
          regent.postgres.clone-limit = 1.000      | is read as 1: write a whole number
          regent.postgres.data-directory = /srv//a | // starts a comment: write "/srv//a"
          regent.postgres.settings.log_line_prefix = '%m # %p '          | write "%m # %p "
          regent.postgres.settings.archive_command = 'cp %p /backup//%f' | for each double quote inside it
          regent.postgres.settings.archive_command = 'cp %p "/a b/%f"'   | for each double quote inside it
          regent.postgres.settings.archive_command = "cp "%p" "/a b/%f"" | for each double quote inside it
          regent.postgres.settings.archive_command = cp %p "/a b/%f" # x | for each double quote inside it
          regent.hooks { failover = "/my tools/page" "on call" }         | for each double quote inside it
          regent.postgres.settings.search_path = a "b c" # x             | write "a \\"b c\\""
          regent.postgres.settings.application_name = "a "b" c"          | write "a \\"b\\" c"
          regent.postgres.settings.work_mem = '7MB                       | has no closing single quote: add one
          """)
  void aNodeStartsWithAWarningAndAReloadIsRejected(String line, String correction)
      throws IOException {
    Config config = load(line, StandardCharsets.UTF_8);

    assertThat(SettingsReader.read(config).members()).hasSize(3);
    assertThat(SettingsReader.warnings(config))
        .singleElement()
        .asString()
        .contains("application.conf:6): ")
        .endsWith(correction);
    assertThatThrownBy(() -> SettingsReader.readStrictly(config)).hasMessageEndingWith(correction);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "net = \"10.0.0.0/8\", regent.postgres.clients = [${net}]",
        "compose.subnet = unused",
        "to = /wal, regent.postgres.settings.archive_command = \"cp %p \"${to}\"/%f\"",
        "regent.postgres.settings.archive_command = \"cp \\\"%p\\\" /wal\" // \"why\"",
        "regent.postgres.settings.archive_command = \"\"\"cp \"%p\" /wal\"\"\"",
        "regent.postgres.secrets = \"/srv\"\"/secrets\"",
        "pekko.loglevel = INFO",
        "regent.timing.lease = 2s // why",
        "regent.hooks.failover = \"http://localhost/a#b\"",
        "regent.postgres.settings.log_line_prefix = '%m %p ' # it's a comment",
        "regent.postgres.settings.archive_command = '/my tools/push' '%p'",
        "regent.postgres.settings.cluster_name = München",
      })
  void correctLinesCauseNoWarning(String line) throws IOException {
    assertThat(SettingsReader.warnings(load(line, StandardCharsets.UTF_8))).isEmpty();
  }

  @Test
  void theManualsHbaRecipesAddUp() throws IOException {
    Config config =
        load(
            """
            regent.postgres.hba += "hostnossl all all all reject"
            regent.postgres.hba += "hostssl replication barman 10.0.7.9/32 scram-sha-256"
            """,
            StandardCharsets.UTF_8);

    assertThat(SettingsReader.readStrictly(config).postgres().clients().lines()).hasSize(2);
    assertThat(WrittenSettings.of(config).value("postgres.hba")).contains("hostnossl", "barman");
    Config atStart =
        ConfigFactory.load(ConfigFactory.parseFile(folder.resolve("application.conf").toFile()));
    assertThat(SettingsReader.read(atStart).postgres().clients().lines()).hasSize(2);
  }

  @Test
  void latin1IsReportedOnlyWhereItChangesAValue() throws IOException {
    String lines = "# München\nregent.postgres.settings.cluster_name = München";

    assertThat(SettingsReader.warnings(load(lines, StandardCharsets.ISO_8859_1)))
        .singleElement()
        .asString()
        .endsWith("application.conf:7): the value is not valid UTF-8: save the file as UTF-8");
  }

  @Test
  void aMissingUnitIsNamedWhenItCausesAConflict() throws IOException {
    Config config = load("regent.timing.unresponsive-after = 30", StandardCharsets.UTF_8);

    assertThatThrownBy(() -> SettingsReader.read(config)).hasMessageContaining("write 30s");
  }

  @Test
  void unambiguousSpellingsAreAccepted() throws IOException {
    Path program = Files.createFile(folder.resolve("my program"));
    Config config =
        load(
            """
            regent.replication {strict = True, synchronous-commit = ON, maximum-lag = 2mb}
            regent.timing {witness-gone-after = 7min, handover = 30 Sec}
            regent.hooks {failover = 'logger failover', start = "'%s'"}
            """
                .formatted(program),
            StandardCharsets.UTF_8);

    NodeSettings settings = SettingsReader.readStrictly(config);

    assertThat(settings.replication().strict()).isTrue();
    assertThat(settings.replication().maximumLag()).isEqualTo(2_000_000);
    assertThat(settings.postgres().synchronousCommit()).isEqualTo("on");
    assertThat(WrittenSettings.of(config).value("replication.synchronous-commit")).isEqualTo("on");
    assertThat(settings.timing().witnessGone()).isEqualTo(Duration.ofMinutes(7));
    assertThat(settings.timing().handover()).isEqualTo(Duration.ofSeconds(30));
    assertThat(settings.hooks().hooks())
        .isEqualTo(Map.of("failover", "logger failover", "start", "'" + program + "'"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', localhost:5432",
    "5555, localhost:5555",
    "127.0.0.1:5555, localhost:5555",
    "0.0.0.0:5555, localhost:5555",
    "192.0.2.7:5555, 192.0.2.7:5555"
  })
  void theShippedFileReadsVariablesAsComposeDoes(String port, String published) {
    Config environment =
        ConfigFactory.parseMap(
            Map.of(
                "REGENT_MEMBER", "arbiter",
                "REGENT_SUBNET", "",
                "REGENT_SYNCHRONOUS_COMMIT", "",
                "REGENT_PG_MASTER_PORT", port));
    Config config =
        new Variables(environment.root())
            .resolve(
                ConfigFactory.parseFile(Path.of("../application.conf").toFile())
                    .withFallback(ConfigFactory.defaultReferenceUnresolved()));

    NodeSettings settings = SettingsReader.readStrictly(config);

    assertThat(settings.me().host()).isEqualTo("172.28.76.13");
    assertThat(settings.postgres().synchronousCommit()).isEqualTo("remote_apply");
    assertThat(SettingsReader.published(config))
        .containsEntry(new MemberId("pg-master"), published);
  }

  private Config load(String lines, Charset encoding) throws IOException {
    Path file =
        Files.writeString(folder.resolve("application.conf"), MEMBERS + lines + "\n", encoding);
    return SettingsReader.loadOwn(Optional.of(file));
  }
}
