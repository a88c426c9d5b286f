package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Runs the manual's procedure that replaces the certificate authority, under load. */
@OnPlayground(patient = true, fresh = true)
@Area("outside-edits")
final class AuthorityIT {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  @Test
  void theOldAuthorityIsRejectedAfterwardsAndNoRowIsLost(ProcessCluster cluster) throws Exception {
    Cluster processes = cluster.processes();
    Path certificates = processes.folder().resolve("certificates");
    Path work = processes.folder().resolve("authorities");
    processes.plan().account().makeFolder(work);
    shell(processes, work, "cp -r %s regent".formatted(certificates));
    cluster
        .awaitRedundant(); // A PostgreSQL that starts later loads the new files without a log line.
    RunningWriter writer = cluster.write();
    List<String> steps = steps();

    for (String step : steps) {
      List<Integer> before = reloads(processes);
      shell(processes, work, onThisMachine(step, processes));
      // The manual says to wait half a minute.
      cluster.await(
          "all members have loaded the files",
          now -> {
            List<Integer> after = reloads(processes);
            return List.of(0, 1, 2).stream().allMatch(i -> after.get(i) > before.get(i));
          });
      writer.awaitWrites();
    }
    for (Member member :
        List.of(cluster.standby(), processes.member("arbiter"), cluster.primary())) {
      member.stop();
      member.start();
      cluster.awaitRedundant();
    }
    writer.finish().assertNothingLost();

    connect(cluster, work.resolve("regent/authority.crt"));
    assertThatThrownBy(() -> connect(cluster, work.resolve("regent.old/authority.crt")))
        .hasMessageContaining("PKIX");
    Member arbiter = processes.member("arbiter");
    arbiter.stop();
    shell(
        processes,
        work,
        "cp regent.old/arbiter/member.* %s/arbiter; cp both.crt %1$s/arbiter/authority.crt"
            .formatted(certificates));
    arbiter.start();
    Member primary = processes.member(processes.status().primary().orElseThrow());
    cluster.await(
        "the old certificate is rejected", now -> read(primary.log()).contains("rejected"));
  }

  private static List<String> steps() throws IOException {
    String page = Files.readString(Path.of("../docs/administration/tls.md"));
    String section =
        page.split("## Replace the certificate authority", -1)[1].split("\n## ", -1)[0];
    return BLOCK.matcher(section).results().map(block -> block.group(1)).toList();
  }

  /** The members of a playground share one machine and one address. */
  private static String onThisMachine(String step, Cluster processes) {
    String regent =
        processes.installation().program("node", List.of()).stream()
            .map("'%s'"::formatted)
            .collect(Collectors.joining(" "));
    return "regent() { %s \"$@\"; }\n".formatted(regent)
        + step.replace("cd /root\n", "")
            .replace("scp ", "cp ")
            .replaceAll("10\\.0\\.7\\.\\d", "127.0.0.1")
            .replace("$m:/etc/regent/tls", processes.folder() + "/certificates/$m");
  }

  /** A data member has loaded the files once its PostgreSQL has, which is later than its node. */
  private static List<Integer> reloads(Cluster processes) {
    return processes.members().stream()
        .map(
            it ->
                read(it.log())
                    .split(
                        it.holdsData() ? "PostgreSQL loads the new" : "new certificates from", -1)
                    .length)
        .toList();
  }

  private static void connect(ProcessCluster cluster, Path authority) throws SQLException {
    String url =
        "jdbc:postgresql://%s/app?sslmode=verify-ca&sslrootcert=%s"
            .formatted(cluster.primary().postgresAddress(), authority);
    try (SqlSession client = SqlSession.by(url, cluster.processes().passwordFile())) {
      assertThat(client.text("select 1")).isEqualTo("1");
    }
  }

  private static void shell(Cluster processes, Path folder, String script) {
    processes.plan().account().check(List.of("sh", "-ec", "cd " + folder + "\n" + script));
  }

  private static String read(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      return "";
    }
  }
}
