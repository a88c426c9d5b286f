package dev.regent.node.addon.setup.task;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.fleet.clusters.Bundle;
import dev.regent.node.addon.setup.FakeMachine;
import dev.regent.node.addon.setup.bundle.ClusterFolder;
import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.Memory;
import dev.regent.node.addon.setup.host.Network.Response;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.WalDisk;
import dev.regent.node.settings.NodeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates a cluster, joins it, adds a member and leaves it, on simulated machines. */
class SetupTest {
  private static final List<ListedMember> MEMBERS =
      List.of(
          ListedMember.parse("data", "pg-1=192.0.2.1"),
          ListedMember.parse("data", "pg-2=192.0.2.2"),
          ListedMember.parse("arbiter", "arbiter=192.0.2.3"));
  private static final Response HEALTHY = new Response(Duration.ZERO, "{\"findings\": []}");

  @TempDir Path folder;
  private FakeMachine first;

  @BeforeEach
  void installPostgres() throws IOException {
    first = new FakeMachine(folder.resolve("first"), "192.0.2.1");
    first.install("usr/lib/postgresql/16/bin/postgres");
    first.install("usr/pgsql-17/bin/postgres");
    first.members.putAll(Map.of("192.0.2.2", HEALTHY, "192.0.2.3", HEALTHY));
  }

  private void create(Ports ports, String repository) throws IOException {
    new CreateCluster(first.host(), "shop", ports, repository, "", false).run(MEMBERS, false);
  }

  @Test
  void aVirtualMachineGetsAdviceAboutTheLease() throws IOException {
    Files.createDirectories(first.host().path("/proc"));
    Files.writeString(first.host().path("/proc/cpuinfo"), "flags\t: fpu hypervisor lahf_lm\n");
    assertThat(new LeaseOption("").advice(first.host()).orElseThrow()).contains("timing.lease 5s");
    assertThat(new LeaseOption("5s").advice(first.host())).isEmpty();
  }

  @Test
  void theLeaseIsAnOption() throws IOException {
    assertThatThrownBy(
            () ->
                new CreateCluster(first.host(), "shop", Ports.DEFAULT, "", "5", false)
                    .run(MEMBERS, false))
        .hasMessageContaining("--lease needs a duration");
    new CreateCluster(first.host(), "shop", Ports.DEFAULT, "", "5s", false).run(MEMBERS, false);
    assertThat(unpacked(MEMBERS.getFirst().name()).configurationFile())
        .content()
        .contains("regent.timing.lease = 5s");
  }

  private Path bundle(String name) {
    return ClusterFolder.of(first.host()).bundle(name);
  }

  private MemberFiles unpacked(String name) throws IOException {
    Path content = Files.createTempDirectory(folder, name);
    ClusterFolder.unpack(first.host(), bundle(name), content);
    return new MemberFiles(content);
  }

  private void join(FakeMachine machine, String name) throws IOException {
    new Join(machine.host(), false, false).run(bundle(name));
  }

  @Test
  void theBundlesDescribeTheRequestAndRepeatingItChangesNothing() throws IOException {
    Ports ports = Ports.parse("8355,8356,8626,5433");
    first.write("root/regent/secrets/app", "chosen\n");

    create(ports, "arbiter:/srv/backups");

    MemberFiles second = unpacked("pg-2");
    NodeSettings settings = second.settings();
    assertThat(settings.me().name().name()).isEqualTo("pg-2");
    assertThat(Ports.of(settings.me())).isEqualTo(ports);
    assertThat(settings.postgres().binaries()).hasToString("/usr/pgsql-17/bin");
    assertThat(settings.postgres().own()).containsEntry("shared_buffers", "4000MB");
    assertThat(settings.postgres().own().containsKey("max_slot_wal_keep_size"))
        .isNotEqualTo(WalDisk.of(first.host()).settings().isEmpty());
    assertThat(second.configuration().getInt("regent.backup.port")).isEqualTo(8627);
    assertThat(MemberFiles.contents(second.folder().resolve("secrets")))
        .containsOnlyKeys("app", "regent_pooler", "replicator", "rewind", "superuser")
        .containsEntry("app", "chosen\n");
    assertThat(unpacked("arbiter").folder().resolve("secrets")).doesNotExist();
    try (InputStream archive = Files.newInputStream(bundle("arbiter"))) {
      assertThat(Bundle.read(archive).files()).as("what a shared arbiter reads").hasSize(5);
    }

    Map<Path, Object> before = first.snapshot();
    create(ports, "arbiter:/srv/backups");
    assertThat(first.printed.getLast()).endsWith(Host.UNCHANGED);
    assertThatThrownBy(() -> create(ports, "")).hasMessageContaining("other members or options");
    assertThat(first.snapshot()).isEqualTo(before);
  }

  @Test
  void aDebianClusterOnAnotherPortIsNamed() throws IOException {
    first.listCluster(Path.of("/var/lib/postgresql/17/main"), "/var/log/main.log");
    create(Ports.parse("8355,8356,8626,5433"), "");
    join(first, "pg-1");

    assertThat(first.printed)
        .filteredOn(line -> line.contains("cluster 17/main on port 5432"))
        .hasSize(2)
        .allMatch(line -> line.endsWith("use psql -p 5433."));
  }

  @Test
  void anInvalidRequestLeavesNothingBehind() {
    assertThatThrownBy(() -> create(Ports.DEFAULT, "pg-2:/srv")).hasMessageContaining("arbiter");
    assertThatThrownBy(() -> create(Ports.DEFAULT, "s3://b/p")).hasMessageContaining("AWS_");
    for (String url :
        List.of("s3://id:k3y@b/p", "s3://id:k3y/x@b", "s3:/id:k3y@b", "s3://b?k=k3y")) {
      assertThatThrownBy(() -> create(Ports.DEFAULT, url)).hasMessageNotContaining("k3y");
    }
    assertThatThrownBy(() -> create(Ports.DEFAULT, "backups")).hasMessageContaining("/DIRECTORY");
    first.environment.putAll(Map.of("AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "b"));
    for (String invalid : List.of("s3://KEY:SECRET@b/p", "s3://b?endpont=x", "/srv/a?b")) {
      assertThatThrownBy(() -> create(Ports.DEFAULT, invalid)).hasMessageContaining("s3://BUCKET");
    }
    assertThatThrownBy(() -> create(Ports.parse("1,1,1,1"), "")).hasMessageContaining("port");
    assertThatThrownBy(() -> Ports.parse("1,2,3")).hasMessageContaining("four ports");
    assertThatThrownBy(() -> ListedMember.parse("data", "a=\"b")).hasMessageContaining("NAME=HOST");

    assertThat(first.root.resolve("root/regent")).doesNotExist();
  }

  @Test
  void aFailedCheckChangesNothingAndAFailedStartIsUndone() throws IOException {
    create(Ports.DEFAULT, "");
    assertThatThrownBy(() -> join(first, "pg-2")).hasMessageContaining("not an address of this");
    first.members.remove("192.0.2.3");
    assertThatThrownBy(() -> join(first, "pg-1")).hasMessageContaining("join that member first");
    first.members.put("192.0.2.3", new Response(Duration.ofSeconds(9), ""));
    assertThatThrownBy(() -> join(first, "pg-1")).hasMessageContaining("differ by 9 s");
    assertThat(first.root.resolve("etc/regent")).doesNotExist();

    first.members.put("192.0.2.3", HEALTHY);
    first.failing.add("systemctl enable");
    assertThatThrownBy(() -> join(first, "pg-1")).hasMessageContaining("simulated failure");
    assertThat(first.root.resolve("etc/regent")).doesNotExist();
    assertThat(first.commands).contains("nft delete table inet regent_5432");

    first.failing.clear();
    join(first, "pg-1");
    assertThat(first.printed.getLast()).isEqualTo("pg-1 is running.");
  }

  @Test
  void aFailedJoinRestoresEveryFileAndDoesNotStartAStoppedCluster() throws IOException {
    create(Ports.DEFAULT, "/srv/backups/shop");
    Path data = first.write("var/lib/postgresql/17/main/base/1/1259", "").resolve("../../..");
    first.listCluster(data.normalize(), "/var/log/main.log");
    first.write("etc/postgresql/17/main/postgresql.conf", "# This has no final line break.");
    first.write("etc/postgresql-common/createcluster.conf", "");
    first.write("etc/regent/secrets/app", "of an earlier membership");
    first.write("etc/regent/application.conf.former", "");
    first.failing.add("systemctl enable");
    Map<Path, Object> before = first.snapshot();

    assertThatThrownBy(() -> join(first, "pg-1")).hasMessageContaining("simulated failure");

    assertThat(first.snapshot()).isEqualTo(before);
    assertThat(first.root.resolve("srv")).doesNotExist();
    assertThat(first.root.resolve("etc/postgresql-common/createcluster.d")).doesNotExist();
    assertThat(first.commands)
        .contains("systemctl stop postgresql@17-main")
        .noneMatch(line -> line.startsWith("systemctl start"));
    assertThat(first.printed)
        .noneMatch(line -> line.matches(".*(running again|failed to start).*"));
  }

  @Test
  void aFailedJoinKeepsADatabaseThatTheMemberHasCreated() throws IOException {
    create(Ports.DEFAULT, "");
    Path data = first.host().path(unpacked("pg-1").settings().postgres().dataDirectory());
    Programs failingAfterInitdb =
        (command, input) -> {
          Programs.Result result = first.run(command, input);
          if (!command.contains("enable")) {
            return result;
          }
          Files.writeString(Files.createDirectories(data).resolve("PG_VERSION"), "17\n");
          return new Programs.Result(command, 1, "", "");
        };
    Join join = new Join(first.host(failingAfterInitdb), false, false);

    assertThatThrownBy(() -> join.run(bundle("pg-1"))).hasMessageContaining("did not start");

    assertThat(data.resolve("PG_VERSION")).exists();
    assertThat(first.root.resolve("etc/regent/application.conf.former")).exists();
    assertThat(first.commands).contains("systemctl disable --now regent");
    assertThat(first.printed)
        .anyMatch(line -> line.endsWith("its files are kept."))
        .noneMatch(line -> line.contains("undone"));
  }

  @Test
  void joinNamesABlockedPortOfReplicationOrBackupsAndAPathThatLosesLargePackets()
      throws IOException {
    create(Ports.DEFAULT, "arbiter:/var/lib/pgbackrest");
    first.install("usr/bin/pgbackrest");
    first.blocked.addAll(List.of("192.0.2.2:5432", "192.0.2.2:7627", "192.0.2.3:7627"));
    assertThatThrownBy(() -> join(first, "pg-1")).hasMessageContaining("port 5432 of pg-2");
    first.blocked.remove("192.0.2.2:5432");
    assertThatThrownBy(() -> join(first, "pg-1")).hasMessageContaining("port 7627 of arbiter");
    first.blocked.clear();
    first.behindSmallMtu.add("192.0.2.3");
    assertThatThrownBy(() -> join(first, "pg-1"))
        .hasMessageContainingAll("large packets to arbiter", "MTU");
    assertThat(first.root.resolve("etc/regent")).doesNotExist();
  }

  @Test
  void joiningAndLeavingCanBeRepeated() throws IOException {
    create(Ports.DEFAULT, "");
    join(first, "pg-1");
    first.write("etc/regent/tls/member.crt", "a renewed certificate");
    Map<Path, Object> before = first.snapshot();
    first.commands.clear();

    join(first, "pg-1");

    assertThat(first.printed.getLast()).endsWith(Host.UNCHANGED);
    assertThatThrownBy(() -> join(first, "pg-2")).hasMessageContaining("another bundle");
    assertThat(first.snapshot()).isEqualTo(before);
    assertThat(first.commands).isEmpty();

    first.write("etc/regent/machine.conf", "an invalid {");
    new Undo(first.host()).run(Ports.DEFAULT);
    assertThat(first.commands).contains("systemctl disable --now regent");
    new Undo(first.host()).run(Ports.DEFAULT);
    assertThat(first.printed.getLast()).endsWith(Host.UNCHANGED);
  }

  @Test
  void leavingWithAnInvalidConfigurationRemovesTheFenceOfItsOwnPort() throws IOException {
    create(Ports.parse("8355,8356,8626,5433"), "");
    join(first, "pg-1");
    first.write("etc/regent/machine.conf", "an invalid {");

    new Undo(first.host()).run(Ports.DEFAULT);

    assertThat(first.commands)
        .filteredOn(line -> line.startsWith("nft delete"))
        .containsExactly("nft delete table inet regent_5433");
  }

  @Test
  void aRunningPoolerIsRestartedOnlyForNewFiles() throws IOException {
    create(Ports.DEFAULT, "");
    FakeMachine web = new FakeMachine(folder.resolve("web"), "192.0.2.9");
    join(web, "pooler");
    assertThat(web.read("etc/regent-pooler/members")).startsWith("192.0.2.1:5432:7626\n");
    assertThat(web.root.resolve("etc/regent-pooler/passwords")).doesNotExist();

    web.install("usr/sbin/pgbouncer");
    join(web, "pooler");
    join(web, "pooler");

    assertThat(web.commands).containsOnlyOnce("systemctl restart regent-pooler");
    assertThat(web.printed.getLast()).isEqualTo(Host.UNCHANGED);
  }

  @Test
  void anAddedMemberGetsTheCurrentConfigurationAndPasswords() throws IOException {
    create(Ports.DEFAULT, "");
    join(first, "pg-1");
    first.write("etc/regent/secrets/app", "changed");
    first.write(
        "etc/regent/application.conf",
        first
            .read("etc/regent/application.conf")
            .replace("\"192.0.2.2\"}", "\"192.0.2.2\",\n priority = 7}")
            .replace("  ]\n", "]\n# A comment.\ntiming.lease = 6s\n"));
    ListedMember third = ListedMember.parse("data", "pg-3=192.0.2.4");

    first.failing.add("regent add");
    assertThatThrownBy(() -> new AddMember(first.host()).run(third)).hasMessageContaining("fail");
    assertThat(bundle("pg-3")).doesNotExist();
    first.failing.clear();
    first.outputs.put(
        "regent status",
        """
        {"members": [{"member": "pg-2", "postgresPort": 5432, "host": "192.0.2.22"},
          {"member": "arbiter", "host": "192.0.2.3"}]}""");
    new AddMember(first.host()).run(third);

    assertThat(first.printed.getLast())
        .endsWith("{name = \"pg-3\", role = data, host = \"192.0.2.4\"}");
    assertThat(unpacked("pooler").folder().resolve("pooler/members"))
        .as("the addresses that the cluster has recorded")
        .hasContent("192.0.2.22:5432:7626\n192.0.2.4:5432:7626\n");

    MemberFiles files = unpacked("pg-3");
    assertThat(files.settings().members())
        .extracting(member -> member.name() + ":" + member.priority())
        .containsExactly("pg-1:0", "pg-2:7", "arbiter:0", "pg-3:0");
    assertThat(files.configurationFile()).content().contains("# A comment.\ntiming.lease = 6s");
    assertThat(files.folder().resolve("secrets/app")).hasContent("changed");
    assertThat(unpacked("pooler").folder().resolve("pooler/passwords/app")).hasContent("changed");

    first.outputs.put(
        "regent status",
        "{\"members\": [{\"member\": \"pg-3\", \"postgresPort\": 5432, \"address\": \"192.0.2.4:7355\"}]}");
    Map<Path, Object> before = first.snapshot();
    new AddMember(first.host()).run(third);
    create(Ports.DEFAULT, "");
    assertThat(first.snapshot()).isEqualTo(before);
    assertThat(first.commands).filteredOn(line -> line.startsWith("regent add")).hasSize(1);

    first.write("etc/regent/secrets/app", "changed again");
    new AddMember(first.host()).run(third);
    Path repacked = unpacked("pg-3").folder();
    assertThat(repacked.resolve("secrets/app")).hasContent("changed again");
    assertThat(repacked.resolve("tls/member.crt"))
        .as("the certificate, by which a machine recognizes its bundle")
        .hasSameTextualContentAs(files.folder().resolve("tls/member.crt"));

    first.write("etc/regent/tls/authority.crt", "another CA");
    assertThatThrownBy(() -> new AddMember(first.host()).run(third))
        .hasMessageContaining("the CA of another cluster");

    Files.move(first.root.resolve("root/regent"), folder.resolve("saved"));
    create(Ports.DEFAULT, "");
    assertThat(first.printed.getLast()).endsWith(Host.UNCHANGED);
    assertThat(first.root.resolve("root/regent")).doesNotExist();
  }

  @Test
  void closedPortsAreReadFromTheReportsOfCurrentAndReleasedMembers() {
    String current =
        """
        {"findings": [{"problem": "other words", "code": "PORT_UNREACHABLE",
          "details": {"member": "p", "ports": "7355, 5432"}}]}""";
    String released = "{\"findings\": [{\"problem\": \"cannot connect to p (h), port 7355\"}]}";

    assertThat(PeerChecks.closedPorts(current, "p")).contains("7355, 5432");
    assertThat(PeerChecks.closedPorts(released, "p")).contains("7355");
    assertThat(PeerChecks.closedPorts(current, "a")).isEmpty();
    assertThat(PeerChecks.closedPorts("not JSON", "p")).isEmpty();
  }

  @Test
  void aSmallMachineKeepsTheDefaultMemorySettingsAndIsWarnedAboutLargeOnes() throws IOException {
    first.write("sys/fs/cgroup/memory.max", (1000L << 20) + "\n");
    Memory small = Memory.of(first.host());

    assertThat(small.settings()).isEmpty();
    assertThat(small.warning("500MB")).isEmpty();
    assertThat(small.warning("4000MB").orElseThrow()).contains("half of this machine's 1000 MB");
  }

  @Test
  void theLimitForRetainedWalIsATenthOfTheDiskIfThatIsFree() {
    assertThat(new WalDisk(1000L << 30, 990L << 30).settings()).endsWith("keep_size = 100GB\n");
    assertThat(new WalDisk(1000L << 30, 40L << 30).settings()).endsWith("keep_size = 10GB\n");
    assertThat(new WalDisk(20L << 30, 19L << 30).settings()).isEmpty();
  }
}
