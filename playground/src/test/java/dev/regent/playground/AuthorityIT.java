package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.load.Load;
import dev.regent.testing.Area;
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
@Area("habits")
final class AuthorityIT {
  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  @Test
  void theOldAuthorityIsRejectedAfterwardsAndNoRowIsLost(TestCluster trial) throws Exception {
    Cluster cluster = trial.cluster();
    Path certificates = cluster.folder().resolve("certificates");
    Path work = cluster.folder().resolve("authorities");
    cluster.plan().account().makeFolder(work);
    shell(cluster, work, "cp -r %s regent".formatted(certificates));
    trial.redundant(); // A PostgreSQL that starts later loads the new files without a log line.
    Load load = trial.write();
    List<String> steps = steps();

    for (String step : steps) {
      List<Integer> before = reloads(cluster);
      shell(cluster, work, onThisMachine(step, cluster));
      // The manual says to wait half a minute.
      trial.await(
          "all members have loaded the files",
          now -> {
            List<Integer> after = reloads(cluster);
            return List.of(0, 1, 2).stream().allMatch(i -> after.get(i) > before.get(i));
          });
      trial.goesOn(load);
    }
    for (Member member : List.of(trial.standby(), cluster.member("arbiter"), trial.primary())) {
      member.stop();
      member.start();
      trial.redundant();
    }
    trial.nothingLost(load);

    connect(trial, work.resolve("regent/authority.crt"));
    assertThatThrownBy(() -> connect(trial, work.resolve("regent.old/authority.crt")))
        .hasMessageContaining("PKIX");
    Member arbiter = cluster.member("arbiter");
    arbiter.stop();
    shell(
        cluster,
        work,
        "cp regent.old/arbiter/member.* %s/arbiter; cp both.crt %1$s/arbiter/authority.crt"
            .formatted(certificates));
    arbiter.start();
    Member primary = cluster.member(cluster.status().primary().orElseThrow());
    trial.await("the old certificate is rejected", now -> read(primary.log()).contains("rejected"));
  }

  private static List<String> steps() throws IOException {
    String page = Files.readString(Path.of("../docs/administration/tls.md"));
    String section =
        page.split("## Replace the certificate authority", -1)[1].split("\n## ", -1)[0];
    return BLOCK.matcher(section).results().map(block -> block.group(1)).toList();
  }

  /** The members of a playground share one machine and one address. */
  private static String onThisMachine(String step, Cluster cluster) {
    String regent =
        cluster.installation().program("node", List.of()).stream()
            .map("'%s'"::formatted)
            .collect(Collectors.joining(" "));
    return "regent() { %s \"$@\"; }\n".formatted(regent)
        + step.replace("cd /root\n", "")
            .replace("scp ", "cp ")
            .replaceAll("10\\.0\\.7\\.\\d", "127.0.0.1")
            .replace("$m:/etc/regent/tls", cluster.folder() + "/certificates/$m");
  }

  /** A data member has loaded the files once its PostgreSQL has, which is later than its node. */
  private static List<Integer> reloads(Cluster cluster) {
    return cluster.members().stream()
        .map(
            it ->
                read(it.log())
                    .split(
                        it.holdsData() ? "PostgreSQL loads the new" : "new certificates from", -1)
                    .length)
        .toList();
  }

  private static void connect(TestCluster trial, Path authority) throws SQLException {
    String url =
        "jdbc:postgresql://%s/app?sslmode=verify-ca&sslrootcert=%s"
            .formatted(trial.primary().postgresAddress(), authority);
    try (Client client = Client.by(url, trial.cluster().passwordFile())) {
      assertThat(client.text("select 1")).isEqualTo("1");
    }
  }

  private static void shell(Cluster cluster, Path folder, String script) {
    cluster.plan().account().check(List.of("sh", "-ec", "cd " + folder + "\n" + script));
  }

  private static String read(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      return "";
    }
  }
}
