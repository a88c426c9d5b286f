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
@Area("administration")
final class RelocationIT {
  private static final Logger LOG = LoggerFactory.getLogger(RelocationIT.class);

  @Test
  void membersMoveToOtherDisksAndAddressesAndKeepTheirData(TestCluster trial) throws Exception {
    listenOnAllAddresses(trial);
    trial.cluster().start();
    Member primary = trial.primary();
    Member standby = trial.standby();
    String copy = row(trial.redundant(), standby).copy().orElseThrow();
    Path disk = trial.cluster().folder().resolve("disk");
    trial.cluster().plan().account().makeFolder(disk);
    assertThat(run(trial, primary, "move-data", disk.toString()).err())
        .contains("run regent switchover first");

    standby.stop();
    succeeds(run(trial, standby, "move-data", disk.toString()));
    configure(trial, standby, "127.0.0.22");
    assertThat(run(trial, standby, "readdress", "--this-member").err())
        .contains("is not valid for 127.0.0.22");
    certify(trial, List.of(standby.name() + "=127.0.0.22"));
    succeeds(run(trial, standby, "readdress", "--this-member"));
    standby.start();
    assertThat(row(trial.redundant(), standby).host()).isEqualTo("127.0.0.22");
    assertThat(disk.resolve("pgdata/postmaster.pid")).exists();

    allMove(trial, List.of(standby, primary, trial.cluster().member("arbiter")));
    assertThat(row(trial.redundant(), standby).copy()).as("it was never cloned").contains(copy);

    primaryLosesItsData(trial);
  }

  private static void allMove(TestCluster trial, List<Member> members) throws Exception {
    members.forEach(Member::stop);
    List<String> hosts = new ArrayList<>();
    for (Member member : members) {
      String host = "127.0.1." + (hosts.size() + 1);
      configure(trial, member, host);
      hosts.add(member.name() + "=" + host);
    }
    certify(trial, hosts);
    for (Member member : members) {
      assertThat(succeeds(run(trial, member, "readdress", "--json")).json().path("changed"))
          .hasSize(members.size());
    }
    trial.cluster().start();
    Status moved = trial.redundant();
    assertThat(members).allMatch(member -> row(moved, member).host().startsWith("127.0.1."));
  }

  /** The standby takes over at its new address, and the old primary is cloned from it. */
  private static void primaryLosesItsData(TestCluster trial) throws Exception {
    Member primary = trial.primary();
    Status before = trial.redundant();
    Path data = trial.cluster().folder().resolve(primary.name()).resolve("data").toRealPath();
    Files.move(data, data.resolveSibling("lost"));
    trial.await(
        "the standby takes over", now -> now.servedAfter(before) && !now.serves(primary.name()));
    assertThat(row(trial.redundant(), primary).copy()).isNotEqualTo(row(before, primary).copy());
  }

  /** The test reaches the members at 127.0.0.1, whichever address they have for each other. */
  private static void listenOnAllAddresses(TestCluster trial) throws Exception {
    Path file = trial.cluster().configuration();
    Files.writeString(
        file,
        Files.readString(file)
            .replaceAll("(listen\\w*|management.host) = \"127.0.0.1\"", "$1 = \"0.0.0.0\""));
  }

  private static void configure(TestCluster trial, Member member, String host) throws Exception {
    Path file = trial.cluster().configuration();
    String entry = "name = %s, host = ".formatted(member.name());
    Files.writeString(
        file, Files.readString(file).replaceAll(entry + "\"[^\"]*\"", entry + '"' + host + '"'));
  }

  private static void certify(TestCluster trial, List<String> hosts) throws Exception {
    List<String> words = new ArrayList<>(List.of("certificates"));
    words.add("--folder=" + trial.cluster().folder().resolve("certificates"));
    hosts.forEach(host -> words.add("--member=" + host));
    succeeds(run(trial, trial.cluster().member("arbiter"), words.toArray(String[]::new)));
  }

  private static MemberRow row(Status status, Member member) {
    return status.row(member.name()).orElseThrow();
  }

  private static Outcome succeeds(Outcome outcome) {
    assertThat(outcome.status()).as("%s", outcome).isZero();
    return outcome;
  }

  private static Outcome run(TestCluster trial, Member member, String... words) throws Exception {
    Outcome outcome = new Operator(trial.cluster(), member.name()).types(words);
    LOG.info("{}", outcome);
    return outcome;
  }
}
