package dev.regent.node.cli.view;

import static dev.regent.core.report.MemberFindings.notStreaming;
import static dev.regent.node.observation.status.Statuses.A;
import static dev.regent.node.observation.status.Statuses.P;
import static dev.regent.node.observation.status.Statuses.S;
import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addresses.PathProbe.Port;
import dev.regent.node.api.Check;
import dev.regent.node.certificates.Authority;
import dev.regent.node.cli.FakeMember;
import dev.regent.node.cli.command.FindingText;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.observation.doctor.Report;
import dev.regent.node.observation.doctor.check.Archiving;
import dev.regent.node.observation.doctor.check.DebianClusters;
import dev.regent.node.observation.doctor.check.DiskSpeed;
import dev.regent.node.observation.doctor.check.ExpiringCertificate;
import dev.regent.node.observation.doctor.check.FenceRules;
import dev.regent.node.observation.doctor.check.HostNames;
import dev.regent.node.observation.doctor.check.PrimaryPortExposure;
import dev.regent.node.observation.doctor.check.SavedRuleset;
import dev.regent.node.observation.doctor.check.SecondSupervisor;
import dev.regent.node.observation.doctor.check.SlowDisk;
import dev.regent.node.observation.doctor.check.WalDiskSpace;
import dev.regent.node.observation.doctor.slots.MissingSlots;
import dev.regent.node.observation.status.Incident;
import dev.regent.node.observation.status.StatusDocument;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.node.postgres.supervisors.SupervisorKind;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.node.settings.NodeSettings.Hooks;
import dev.regent.node.settings.Tls;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainJson;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * For the faults of a machine that only the doctor finds, every member prints the same root cause
 * first. The findings come from the real checks and comparisons.
 */
class DoctorFaultsTest {
  private final Incident incident = new Incident();
  private final Map<MemberId, Machine> machines =
      Map.of(P, new Machine("17.9"), S, new Machine("17.9"), A, new Machine(""));

  @TempDir private Path folder;

  private static final class Machine {
    Duration clockError = Duration.ZERO;
    String postgres;
    String lease = "900ms";
    Map<String, String> installed = Map.of();
    List<String> authorities = List.of("own");
    List<Finding> findings = List.of();

    Machine(String postgres) {
      this.postgres = postgres;
    }
  }

  @Test
  void aClockIsWrong() throws Exception {
    machine(A).clockError = Duration.ofMinutes(10);
    expect("CLOCK_SKEW a", "NTP");
  }

  @Test
  void thePrimaryHasAnOlderPostgres() throws Exception {
    machine(P).postgres = "17.1";
    expect("POSTGRES_VERSIONS_DIFFER p s", "update the packages");
  }

  @Test
  void theStandbyHasAnotherLease() throws Exception {
    machine(S).lease = "2s";
    expect("SETTINGS_DIFFER a p s", "the same application.conf");
  }

  @Test
  void theStandbyHasAnotherArchitecture() throws Exception {
    machine(P).installed = Map.of(Report.ARCHITECTURE, "x86_64");
    machine(S).installed = Map.of(Report.ARCHITECTURE, "aarch64");
    expect("ARCHITECTURES_DIFFER p s", "REINDEX");
  }

  @Test
  void theStandbyHasAnotherCertificateAuthority() throws Exception {
    machine(S).authorities = List.of("foreign");
    incident
        .withoutStandby()
        .cut(S, P, Port.OPEN)
        .cut(S, A, Port.OPEN)
        .reports(S, notStreaming("SSL error: certificate verify failed"));
    expect("CERTIFICATE_INVALID s", "authority.key");
  }

  @Test
  void aMemberThatAlsoTrustsANewAuthorityHasNoProblem() throws Exception {
    machine(S).authorities = List.of("new", "own");
    assertThat(doctorOn(P)).isEmpty();
  }

  @Test
  void aCertificateExpiresSoon() throws Exception {
    Instant issued = Instant.now().minus(Duration.ofDays(10 * 365 - 9));
    Authority.in(folder, Instant.now()).issue(folder.resolve("s"), S, "127.0.0.2", issued);
    check(S, new ExpiringCertificate(new Tls(true, folder.resolve("s"), folder.resolve("spare"))));
    expect("CERTIFICATE_EXPIRING s", "regent certificates");
  }

  @Test
  void aDiskIsSlow() throws Exception {
    check(A, new DiskSpeed(new SlowDisk(), List.of(folder)));
    expect("DISK_SLOW a", "dedicated disk");
  }

  @Test
  void theWalLimitExceedsTheDisk() throws Exception {
    List<List<String>> growth = List.of(List.of(Long.toString(Long.MAX_VALUE)));
    check(P, new WalDiskSpace(sql -> completedStage(growth), folder));
    expect("NO_SPACE_FOR_WAL p", "max_slot_wal_keep_size");
  }

  @Test
  void theArchiveCommandFailsAndThereIsNoBackup() throws Exception {
    checkArchive(new WalUsage.Archive(0, 0, 3, true, 3, 0, false));
    expect("ARCHIVING_FAILED p", "archive_command");
  }

  @Test
  void theArchiveCommandIsSlow() throws Exception {
    checkArchive(new WalUsage.Archive(0, 12, 0, false, 100, Instant.now().getEpochSecond(), true));
    expect("ARCHIVING_BEHIND p", "faster archive_command");
  }

  @Test
  void anotherProgramDeletesTheFence() throws Exception {
    check(P, new FenceRules(() -> Optional.of(Duration.ofSeconds(5))));
    expect("FENCE_RULES_CHANGED p", "nft flush ruleset");
  }

  @Test
  void theFirewallAcceptsRedirectedConnections() throws Exception {
    check(
        P,
        new PrimaryPortExposure(
            5433, () -> Optional.of("inet firewalld"), () -> "0.0.0.0/0, ::/0"));
    expect("PRIMARY_PORT_UNFILTERED p", "remove regent.fence.primary-port");
  }

  @Test
  void aSavedRulesetHasTheFence() throws Exception {
    Path file = Files.writeString(folder.resolve("nftables.conf"), "table inet regent_5432 {\n}\n");
    check(P, new SavedRuleset(List.of(file)));
    expect("FENCE_RULES_SAVED p", "delete the block");
  }

  @Test
  void debiansConfigurationNamesTheDataDirectory() throws Exception {
    Path file = Files.createDirectories(folder.resolve("etc/17/main")).resolve("postgresql.conf");
    Files.writeString(file, "data_directory = '%s'\n".formatted(folder));
    check(P, new DebianClusters(folder.resolve("etc"), folder));
    expect("DATA_DIRECTORY_UNPROTECTED p", "regent setup --protect-data");
  }

  @Test
  void patroniIsEnabledAgain() throws Exception {
    Supervisor patroni =
        new Supervisor(
            SupervisorKind.PATRONI,
            Optional.of("patroni.service"),
            true,
            Optional.empty(),
            Optional.empty(),
            List.of(folder),
            List.of());
    Supervisor.Database own = new Supervisor.Database(List.of(folder), Set.of(), Optional.empty());
    check(P, new SecondSupervisor(() -> List.of(patroni), () -> own));
    expect("SECOND_SUPERVISOR p", "regent setup --protect-data");
  }

  @Test
  void theHostNameOfAHookIsUnknown() throws Exception {
    Hooks hooks = new Hooks(Duration.ofSeconds(1), Map.of("failover", "https://pager.invalid/"));
    check(S, new HostNames(Statuses.currentMembers(Statuses.settings(7626)), () -> hooks));
    expect("HOST_NOT_RESOLVED s", "/etc/hosts");
  }

  @ParameterizedTest
  @CsvSource({"lost_slots, SLOT_LOST", "diverged_slots, SLOT_DIVERGED"})
  void aFailoverHasDamagedALogicalSlot(String setting, String code) throws Exception {
    check(
        P,
        new MissingSlots(
            sql -> completedStage(sql.contains(setting) ? List.of(List.of("cdc")) : List.of())));
    expect(code + " p", "alter role regent reset regent." + setting);
  }

  /** The checks need a pooler and an upgraded server, so their own tests cover the findings. */
  @ParameterizedTest
  @EnumSource(names = {"POOLER_LOGIN_FAILED", "UPGRADE_NEEDS_EXTENSION_UPDATE"})
  void aProblemThatOnlyThePrimaryFindsComesFirstEverywhere(ProblemCode code) throws Exception {
    machine(P).findings = List.of(Finding.warning(code, "a problem", "its advice"));
    expect(code + " p", "its advice");
  }

  @Test
  void keptDataIsTakenFromTheStatusOnlyIfTheDoctorCannotCheckIt() throws Exception {
    incident.reports(S, Finding.warning(ProblemCode.DATA_SET_ASIDE, "keeps data", "recover it"));
    assertThat(doctorOn(P)).isEmpty();

    machine(S).findings = List.of(Finding.warning(ProblemCode.CHECK_FAILED, "no result", ""));
    assertThat(doctorOn(P)).extracting(Finding::code).contains(ProblemCode.DATA_SET_ASIDE);
  }

  private Machine machine(MemberId member) {
    return Objects.requireNonNull(machines.get(member));
  }

  private void check(MemberId member, Check check) throws Exception {
    machine(member).findings = check.findings();
  }

  private void checkArchive(WalUsage.Archive archive) throws Exception {
    WalUsage usage = new WalUsage(List.of(), Optional.of(archive));
    check(P, new Archiving(() -> completedStage(usage), Duration.ofDays(8), folder));
  }

  private void expect(String first, String advice) throws IOException {
    for (MemberId member : machines.keySet()) {
      List<Finding> findings = doctorOn(member);
      String text = "on %s:%n%s".formatted(member, FindingText.of(findings));
      Finding root = findings.getFirst();

      assertThat(root.code() + " " + String.join(" ", new TreeSet<>(root.members())))
          .as(text)
          .isEqualTo(first);
      assertThat(root.remedy()).as(text).contains(advice);
      assertThat(findings)
          .as(text)
          .filteredOn(it -> it.causedBy().isEmpty())
          .noneMatch(it -> it.code() == ProblemCode.MEMBER_UNREACHABLE);
    }
  }

  private List<Finding> doctorOn(MemberId me) throws IOException {
    String status = StatusDocument.json(incident.seenBy(me)).toString();
    Map<String, String> addresses = new LinkedHashMap<>();
    List<FakeMember> servers = new ArrayList<>();
    try {
      for (MemberId member : Stream.of(me, P, S, A).distinct().toList()) {
        servers.add(
            FakeMember.telling(200, status)
                .answers("/regent/doctor", 200, question -> report(member, me)));
        addresses.put(member.name(), "127.0.0.1:" + servers.getLast().port());
      }
      return new DoctorClient(
              new MemberHttp("", Optional.empty(), Optional.empty()), DoctorClient.DEADLINE)
          .examine(addresses);
    } finally {
      servers.forEach(FakeMember::close);
    }
  }

  /** The test's clock stands for the clock of the member that runs the doctor. */
  private String report(MemberId member, MemberId asking) {
    Machine machine = machine(member);
    Duration skew = machine.clockError.minus(machine(asking).clockError);
    Report report =
        new Report(
            member.name(),
            Instant.now().plus(skew).toEpochMilli(),
            machine.postgres,
            Map.of("regent.timing.lease", machine.lease),
            machine.installed,
            machine.authorities,
            machine.findings.stream().map(it -> it.on(List.of(member.name()))).toList(),
            List.of());
    return PlainJson.mapper().valueToTree(report).toString();
  }
}
