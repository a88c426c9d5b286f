package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.MemberRow;
import dev.regent.testing.Area;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Members move to other disks and to other loopback addresses, as the manual describes. */
@OnPlayground(started = false)
@Area("reconfiguration")
final class RelocationIT {
  private static final Logger LOG = LoggerFactory.getLogger(RelocationIT.class);

  @Test
  void membersMoveToOtherDisksAndAddressesAndKeepTheirData(ProcessCluster cluster)
      throws Exception {
    listenOnAllAddresses(cluster);
    cluster.processes().start();
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    String copy = row(cluster.awaitRedundant(), standby).copy().orElseThrow();
    Path disk = cluster.processes().folder().resolve("disk");
    cluster.processes().plan().account().makeFolder(disk);
    assertThat(run(cluster, primary, "move-data", disk.toString()).err())
        .contains("run regent switchover first");

    standby.stop();
    succeeds(run(cluster, standby, "move-data", disk.toString()));
    configure(cluster, standby, "127.0.0.22");
    assertThat(run(cluster, standby, "readdress", "--this-member").err())
        .contains("is not valid for 127.0.0.22");
    certify(cluster, List.of(standby.name() + "=127.0.0.22"));
    succeeds(run(cluster, standby, "readdress", "--this-member"));
    standby.start();
    assertThat(row(cluster.awaitRedundant(), standby).host()).isEqualTo("127.0.0.22");
    assertThat(disk.resolve("pgdata/postmaster.pid")).exists();

    allMove(cluster, List.of(standby, primary, cluster.member("arbiter")));
    assertThat(row(cluster.awaitRedundant(), standby).copy())
        .as("it was never cloned")
        .contains(copy);

    primaryLosesItsData(cluster);
  }

  private static void allMove(ProcessCluster cluster, List<Member> members) throws Exception {
    members.forEach(Member::stop);
    List<String> hosts = new ArrayList<>();
    for (Member member : members) {
      String host = "127.0.1." + (hosts.size() + 1);
      configure(cluster, member, host);
      hosts.add(member.name() + "=" + host);
    }
    certify(cluster, hosts);
    for (Member member : members) {
      assertThat(succeeds(run(cluster, member, "readdress", "--json")).json().path("changed"))
          .hasSize(members.size());
    }
    cluster.processes().start();
    Status moved = cluster.awaitRedundant();
    assertThat(members).allMatch(member -> row(moved, member).host().startsWith("127.0.1."));
  }

  /** The standby takes over at its new address, and the old primary is cloned from it. */
  private static void primaryLosesItsData(ProcessCluster cluster) throws Exception {
    Member primary = cluster.primary();
    Status before = cluster.awaitRedundant();
    Path data = cluster.processes().folder().resolve(primary.name()).resolve("data").toRealPath();
    Files.move(data, data.resolveSibling("lost"));
    cluster.await(
        "the standby takes over", now -> now.servedAfter(before) && !now.serves(primary.name()));
    assertThat(row(cluster.awaitRedundant(), primary).copy())
        .isNotEqualTo(row(before, primary).copy());
  }

  /** The test reaches the members at 127.0.0.1, whichever address they have for each other. */
  private static void listenOnAllAddresses(ProcessCluster cluster) throws Exception {
    Path file = cluster.processes().configuration();
    Files.writeString(
        file,
        Files.readString(file)
            .replaceAll("(listen\\w*|management.host) = \"127.0.0.1\"", "$1 = \"0.0.0.0\""));
  }

  private static void configure(ProcessCluster cluster, Member member, String host)
      throws Exception {
    Path file = cluster.processes().configuration();
    String entry = "name = %s, host = ".formatted(member.name());
    Files.writeString(
        file, Files.readString(file).replaceAll(entry + "\"[^\"]*\"", entry + '"' + host + '"'));
  }

  private static void certify(ProcessCluster cluster, List<String> hosts) throws Exception {
    List<String> words = new ArrayList<>(List.of("certificates"));
    words.add("--folder=" + cluster.processes().folder().resolve("certificates"));
    hosts.forEach(host -> words.add("--member=" + host));
    succeeds(run(cluster, cluster.member("arbiter"), words.toArray(String[]::new)));
  }

  private static MemberRow row(Status status, Member member) {
    return status.row(member.name()).orElseThrow();
  }

  private static Outcome succeeds(Outcome outcome) {
    assertThat(outcome.status()).as("%s", outcome).isZero();
    return outcome;
  }

  private static Outcome run(ProcessCluster cluster, Member member, String... words)
      throws Exception {
    Outcome outcome = new Operator(cluster.processes(), member.name()).exec(words);
    LOG.info("{}", outcome);
    return outcome;
  }
}
