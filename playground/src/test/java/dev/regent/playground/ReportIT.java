package dev.regent.playground;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/** {@code regent doctor --report} has every reachable member's files, and no secret. */
@OnPlayground(patient = true, started = false)
@Area("reconfiguration")
final class ReportIT {
  /** Every planted secret contains "planted". Statements are logged, as on many real servers. */
  private static final String SETTINGS =
      """
      regent.postgres.settings.log_statement = ddl
      regent.postgres.settings."shop.licence" = planted-licence
      regent.hooks.start = "echo plantedHook42x; exit 1"
      regent.hooks.in-sync = "PGPASSWORD=planted-in-hook false"
      """;

  @Test
  void theArchiveDescribesAllReachableMembersWithoutSecrets(ProcessCluster cluster)
      throws Exception {
    Cluster processes = cluster.processes();
    cluster.configure(SETTINGS);
    processes.start();
    cluster.awaitRedundant();
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    plantInStatements(cluster);
    Operator operator = new Operator(processes, standby.name());
    processes.member("arbiter").kill();

    Path folder = Files.createDirectory(processes.folder().resolve("reports"));
    processes.plan().account().takeOwnership(folder);
    Path file = folder.resolve("report.zip");
    Outcome written = operator.exec("doctor", "--report", file.toString());
    assertThat(written.status()).as("%s", written).isZero();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    Map<String, String> files = unzip(file);
    for (Member member : List.of(primary, standby)) {
      assertThat(files.get(member.name() + "/status.json")).contains("clusterState");
      assertThat(files.get(member.name() + "/history.json")).contains("sentence");
      assertThat(files.get(member.name() + "/versions.json")).contains("java.version");
      assertThat(files.get(member.name() + "/regent.log")).contains("INFO  Coordinator: ");
      assertThat(files.get(member.name() + "/postgresql.log")).contains("database system is ready");
    }
    assertThat(files.get("settings.json"))
        .contains("log_statement", "shop.licence", "timing.lease");
    assertThat(files.get("findings.json")).contains("MEMBER_UNREACHABLE");
    assertThat(files.get("missing.txt")).startsWith("arbiter sent no status").hasLineCount(1);
    assertThat(Files.readString(primary.postgresLog())).contains("planted-role", "planted-row");
    List<String> secrets = secrets(processes);
    files.forEach((name, text) -> assertThat(text).as(name).doesNotContain(secrets));

    assertThat(operator.exec("doctor", "--report", file.toString()).err()).contains("a new file");
    assertThat(withoutCredentials("POST", primary)).isEqualTo(401);
    assertThat(withoutCredentials("GET", primary)).isBetween(400, 405);
  }

  private static void plantInStatements(ProcessCluster cluster) throws SQLException {
    try (SqlSession client =
        SqlSession.superuser(cluster.primary(), "postgres", cluster.processes().passwordFile())) {
      client.run("create role shop password\n'planted-role'");
      client.run("create table card (number text unique)");
      for (String wrong :
          List.of(
              "insert into card values ('planted-row'), ('planted-row')",
              "select 'planted-number'::int",
              "alter role shop pasword 'planted-typo'",
              "do $$ begin raise 'planted-message'; end $$")) {
        assertThatThrownBy(() -> client.run(wrong)).isInstanceOf(SQLException.class);
      }
    }
  }

  private static List<String> secrets(Cluster processes) throws IOException {
    List<String> secrets = new ArrayList<>(List.of("planted", "PRIVATE KEY"));
    try (Stream<Path> passwords = Files.list(processes.folder().resolve("secrets"))) {
      for (Path each : passwords.toList()) {
        secrets.add(Files.readString(each).strip());
      }
    }
    for (Member member : processes.dataMembers()) {
      Path token = processes.folder().resolve(member.name()).resolve("witness/operator.token");
      secrets.add(Files.readString(token).strip());
    }
    return secrets;
  }

  private static int withoutCredentials(String method, Member member) throws IOException {
    URI logs = URI.create("http://%s/regent/logs".formatted(member.managementAddress()));
    HttpURLConnection connection = (HttpURLConnection) logs.toURL().openConnection();
    connection.setRequestMethod(method);
    return connection.getResponseCode();
  }

  private static Map<String, String> unzip(Path file) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(
            entry.getName().replaceFirst("[^/]*/", ""), new String(zip.readAllBytes(), UTF_8));
      }
    }
    return files;
  }
}
