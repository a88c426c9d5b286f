package dev.regent.node.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.TypedCommand;
import dev.regent.node.cli.command.Json;
import dev.regent.node.http.ApiDocument;
import dev.regent.node.network.settings.SettingsReport;
import dev.regent.node.settings.cluster.ClusterSettings;
import dev.regent.node.settings.cluster.ClusterSettingsFile;
import dev.regent.protocol.messages.ClusterSetting;
import dev.regent.protocol.messages.SettingValue;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigCommandTest {
  private static final String KEY = "postgres.settings.max_connections";
  private static final SettingsReport NONE =
      new SettingsReport("", List.of(), List.of(), List.of());

  @TempDir Path folder;
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private TypedCommand exec(SettingsReport report, String... words) throws Exception {
    try (FakeMember member = FakeMember.start()) {
      member.answers(
          "/regent/config",
          200,
          request -> {
            requests.add(request);
            return Json.line(Map.of("accepted", true, "result", report));
          });
      return member.exec(folder, words);
    }
  }

  private static SettingValue value(String member, String state, String reason) {
    return new SettingValue(member, KEY, "200", "cluster", "", "150 (a.conf:3)", state, reason);
  }

  @Test
  void setNamesTheOverriddenLineThePendingRestartAndTheMissingMember() throws Exception {
    SettingsReport report =
        new SettingsReport(
            "stored",
            List.of(
                value("p", "needs-postgres-restart", "150"),
                value("s", "needs-postgres-restart", "150")),
            List.of(),
            List.of(new SettingsReport.Missing("a", "unreachable", "it does not answer")));
    assertThat(exec(report, "config", "set", "max_connections", "200"))
        .isEqualTo(
            new TypedCommand(
                0,
                """
                stored
                p, s: postgres.settings.max_connections = 200 (cluster setting) needs a restart of PostgreSQL; now 150; it overrides 150 (a.conf:3)
                a: it does not answer
                To restart PostgreSQL one member at a time, run regent restart --pending.
                """,
                ""));
  }

  @ParameterizedTest
  @CsvSource({"45s, 0", "2m, 1", "120000, 1", "5 minutes, 1"})
  void aVeryLongLeaseNeedsConfirmation(String lease, int status) throws Exception {
    assertThat(exec(NONE, "config", "set", "--json", "timing.lease", lease).status())
        .isEqualTo(status);
    assertThat(requests).hasSize(1 - status);
    assertThat(exec(NONE, "config", "set", "--yes", "timing.lease", lease).status()).isZero();
  }

  @Test
  void aValueThatOneMemberCannotApplyIsAFailure() throws Exception {
    SettingsReport report =
        new SettingsReport(
            "stored", List.of(value("p", "not-applied", "no")), List.of(), List.of());
    TypedCommand typed = exec(report, "config", "set", "max_connections", "200", "--json");
    assertThat(typed.status()).isOne();
    ApiDocument.read().describes(new ObjectMapper().readTree(typed.out()), "ConfigResult");
  }

  @Test
  void onlyAListTakesSeveralArguments() throws Exception {
    assertThat(exec(NONE, "config", "set", "search_path", "a,", "b").status()).isEqualTo(2);
    exec(NONE, "config", "set", "postgres.clients", "10.0.0.0/8", "fd00::/8");
    exec(NONE, "config", "set", "log_temp_files", "-1");
    assertThat(requests.getFirst()).contains("\"value\":[\"10.0.0.0/8\",\"fd00::/8\"]");
    assertThat(requests.getLast()).contains("\"value\":\"-1\"");
    ApiDocument.read().describes(new ObjectMapper().readTree(requests.getFirst()), "ConfigRequest");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          work_mem=21MB                         | 21MB
          work_mem:=:22MB                       | 22MB
          work_mem=:22MB                        | 22MB
          work_mem:=22MB                        | 22MB
          work_mem = '22MB' # a                 | '22MB' # a
          work_mem 22MB                         | 22MB
          work_mem:TO:22MB                      | 22MB
          work_mem to '22MB'                    | '22MB';
          ALTER SYSTEM SET work_mem = '22MB'    | '22MB';
          work_mem=                             | ~~
          work_mem=a=b                          | a=b
          work_mem=-1kB                         | -1kB
          work_mem:to                           | to
          work_mem:@/etc/hostname               | @/etc/hostname
          work_mem:@@x                          | @@x
          """)
  void theKeyAndTheValueMayBeWrittenAsInPostgres(String arguments, String value) throws Exception {
    exec(NONE, ("config:set:" + arguments).split(":", -1));
    assertThat(requests).containsExactly(Json.line(ConfigRequest.Body.set("work_mem", value)));
  }

  @Test
  void aMissingOrHugeValueIsRejectedWithoutARequest() throws Exception {
    assertThat(exec(NONE, "config", "set", "work_mem").err()).contains("the value is missing");
    assertThat(exec(NONE, "config", "set", "work_mem", "=").status()).isEqualTo(2);
    assertThat(exec(NONE, "config", "set", "=", "1").status()).isEqualTo(2);
    assertThat(exec(NONE, "config", "set", "event_source", "x".repeat(100_000)).err())
        .contains("8000 characters");
    assertThat(requests).isEmpty();
  }

  @Test
  void anOfflineRemovalSupersedesOnlyTheValueThatItRemoves() throws Exception {
    MemberId other = new MemberId("other");
    ClusterSetting broken = new ClusterSetting(KEY, Optional.of("0"), 1000, 0, other);
    ClusterSetting corrected = new ClusterSetting(KEY, Optional.of("9"), 2000, 1000, other);
    ClusterSettingsFile file = ClusterSettingsFile.in(folder);
    file.write(new ClusterSettings(List.of(broken)));
    try (FakeMember stopped = FakeMember.start()) {
      assertThat(stopped.exec(folder, "config", "unset", "work_mem", "--offline").err())
          .contains("is not a cluster setting", KEY);
      assertThat(stopped.exec(folder, "config", "unset", "max_connections", "--offline").status())
          .isZero();
    }
    assertThat(file.read().merge(List.of(broken)).value(KEY)).isEmpty();
    assertThat(file.read().merge(List.of(corrected)).value(KEY)).contains("9");
  }
}
