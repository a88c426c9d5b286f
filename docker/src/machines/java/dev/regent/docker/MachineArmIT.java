package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static dev.regent.docker.MachineCluster.sql;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Runs one data member with the arm64 package and Debian's arm64 PostgreSQL under qemu-user. Its
 * systemd and nft stay native, because qemu-user cannot pass on nftables' messages.
 */
@Area("arm64")
final class MachineArmIT {
  private static final String BINFMT = "/proc/sys/fs/binfmt_misc";

  /** The handler applies to the whole host, so the test removes it again. */
  private static final String EMULATE =
      """
      dpkg --add-architecture arm64
      apt-get update -qq
      apt-get download -qq qemu-user
      dpkg --extract qemu-user_*.deb qemu
      install qemu/usr/bin/qemu-aarch64 /usr/local/bin
      mount -t binfmt_misc none %1$s
      awk -F : -v OFS=: '/^:/ { $2 = "regent-test"; $7 = "/usr/local/bin/qemu-aarch64"; $8 = "PF"; print }' \\
        $(find qemu -name qemu-aarch64.conf) >%1$s/register"""
          .formatted(BINFMT);

  private final MachineCluster cluster = new MachineCluster();

  @AfterEach
  void end() {
    SECOND.tryToType("echo -1 >%s/regent-test".formatted(BINFMT));
    Machine.removeAll();
  }

  @Test
  void anArm64MemberReplicatesInBothDirectionsAndTheDoctorWarnsAboutTrigrams() throws IOException {
    install();
    // An emulated node is about ten times slower.
    MachineCluster.joinOthers("--lease 10s");
    FIRST.type(MachineCluster.JOIN_FIRST);
    cluster.await.until(
        "pg-2 is in sync", Duration.ofMinutes(10), () -> cluster.status().canTakeOver("pg-2"));
    assertThat(sql(SECOND, "select version()")).contains("aarch64");
    assertThat(SECOND.type("regent --version; dpkg-query --show regent:arm64")).contains("regent");

    sql(FIRST, "create table kept as select generate_series(1, 1000) as number");
    assertThat(ARBITER.tryToType("regent doctor").output()).doesNotContain("ARCHITECTURES_DIFFER");
    sql(FIRST, "create extension pg_trgm");
    cluster.await.untilAsserted(
        TIMEOUT,
        () ->
            assertThat(ARBITER.tryToType("regent doctor").output())
                .contains("[ARCHITECTURES_DIFFER]", "aarch64 on pg-2"));

    cluster.makePrimary(SECOND, FIRST);
    sql(SECOND, "insert into kept values (1001)");
    cluster.await.untilAsserted(
        TIMEOUT, () -> assertThat(sql(FIRST, "select count(*) from kept")).isEqualTo("1001"));
  }

  private static void install() throws IOException {
    BuiltRelease.require();
    Machine.createNetwork();
    MachineCluster.bootWithoutPackage(Debian.TRIXIE.withPostgres(), FIRST);
    MachineCluster.bootWithoutPackage(Debian.TRIXIE.plain(), SECOND, ARBITER);
    SECOND.type(EMULATE);
    BuiltRelease.install(
        List.of(FIRST, SECOND, ARBITER),
        () -> {
          FIRST.type("apt install regent postgresql-17");
          ARBITER.type("apt install --no-install-recommends regent");
          SECOND.type(
              "apt install --no-install-recommends regent:arm64 postgresql-17:arm64 nftables");
        });
  }
}
