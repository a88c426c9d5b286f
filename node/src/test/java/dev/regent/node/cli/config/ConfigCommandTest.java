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

class ConfigCommandTest {
  private static final String KEY = "postgres.settings.max_connections";

  @TempDir Path folder;
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private TypedCommand types(SettingsReport report, String... words) throws Exception {
    try (FakeMember member = FakeMember.start()) {
      member.answers(
          "/regent/config",
          200,
          request -> {
            requests.add(request);
            return Json.line(Map.of("accepted", true, "result", report));
          });
      return member.types(folder, words);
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
    assertThat(types(report, "config", "set", "max_connections", "200"))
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

  @Test
  void aValueThatOneMemberCannotApplyIsAFailure() throws Exception {
    SettingsReport report =
        new SettingsReport(
            "stored", List.of(value("p", "not-applied", "no")), List.of(), List.of());
    TypedCommand typed = types(report, "config", "set", "max_connections", "200", "--json");
    assertThat(typed.status()).isOne();
    ApiDocument.read().describes(new ObjectMapper().readTree(typed.out()), "ConfigResult");
  }

  @Test
  void onlyAListTakesSeveralArguments() throws Exception {
    SettingsReport none = new SettingsReport("", List.of(), List.of(), List.of());
    assertThat(types(none, "config", "set", "search_path", "a,", "b").status()).isEqualTo(2);
    types(none, "config", "set", "postgres.clients", "10.0.0.0/8", "fd00::/8");
    types(none, "config", "set", "log_temp_files", "-1");
    assertThat(requests.getFirst()).contains("\"value\":[\"10.0.0.0/8\",\"fd00::/8\"]");
    assertThat(requests.getLast()).contains("\"value\":\"-1\"");
    ApiDocument.read().describes(new ObjectMapper().readTree(requests.getFirst()), "ConfigRequest");
  }

  @Test
  void anOfflineRemovalSupersedesOnlyTheValueThatItRemoves() throws Exception {
    MemberId other = new MemberId("other");
    ClusterSetting broken = new ClusterSetting(KEY, Optional.of("0"), 1000, 0, other);
    ClusterSetting corrected = new ClusterSetting(KEY, Optional.of("9"), 2000, 1000, other);
    ClusterSettingsFile file = ClusterSettingsFile.in(folder);
    file.write(new ClusterSettings(List.of(broken)));
    try (FakeMember stopped = FakeMember.start()) {
      assertThat(stopped.types(folder, "config", "unset", "work_mem", "--offline").err())
          .contains("is not a cluster setting", KEY);
      assertThat(stopped.types(folder, "config", "unset", "max_connections", "--offline").status())
          .isZero();
    }
    assertThat(file.read().merge(List.of(broken)).value(KEY)).isEmpty();
    assertThat(file.read().merge(List.of(corrected)).value(KEY)).contains("9");
  }
}
