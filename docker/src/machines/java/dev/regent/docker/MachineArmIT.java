package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Runs one data member with the arm64 package and Debian's arm64 PostgreSQL under qemu-user. Its
 * systemd and nft stay native, because qemu-user cannot pass on nftables' messages. It is not
 * promoted, because qemu-user hides the process titles by which the node finds the WAL receiver.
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

  /** The other members' setup expects prompt answers, which need loaded classes. */
  private static final String ALLOW_FOR_EMULATION =
      """
      mkdir -p /etc/systemd/system/regent.service.d
      cat >/etc/systemd/system/regent.service.d/emulated.conf <<END
      [Service]
      TimeoutStartSec=480
      Environment=QEMU_CPU=cortex-a72
      ExecStartPost=-/usr/bin/curl --silent --output /dev/null --retry 60 --retry-delay 2 --retry-all-errors http://127.0.0.1:7626/regent/openapi
      END""";

  private final MachineCluster cluster = new MachineCluster();

  @AfterEach
  void end() throws IOException {
    String journal = SECOND.tryToType("journalctl --unit=regent").output();
    Files.writeString(Output.file("logs", "arm64-journal.log"), journal);
    SECOND.tryToType("echo -1 >%s/regent-test".formatted(BINFMT));
    Machine.removeAll();
  }

  @Test
  void anArm64StandbyReplicatesAndTheDoctorWarnsAboutTrigrams() throws IOException {
    install();
    // An emulated node is about ten times slower.
    MachineCluster.joinOthers("--lease 10s");
    FIRST.type(MachineCluster.JOIN_FIRST);
    cluster.await.until(
        "pg-2 is in sync", Duration.ofMinutes(10), () -> cluster.status().canTakeOver("pg-2"));
    assertThat(SECOND.sql("select version()")).contains("aarch64");
    assertThat(SECOND.type("regent --version; dpkg-query --show regent:arm64")).contains("regent");

    FIRST.sql("create table kept as select generate_series(1, 1000) as number");
    assertThat(SECOND.sql("select count(*) from kept")).isEqualTo("1000");
    assertThat(ARBITER.tryToType("regent doctor").output()).doesNotContain("ARCHITECTURES_DIFFER");
    FIRST.sql("create extension pg_trgm");
    FIRST.sql("checkpoint"); // The check reads the catalog's files.
    cluster.await.untilAsserted(
        TIMEOUT,
        () -> {
          SECOND.sql("checkpoint");
          assertThat(ARBITER.tryToType("regent doctor").output())
              .contains("[ARCHITECTURES_DIFFER]", "aarch64 on pg-2");
        });
  }

  private static void install() throws IOException {
    BuiltRelease.require();
    Machine.createNetwork();
    MachineCluster.bootWithoutPackage(Debian.TRIXIE.withPostgres(), FIRST);
    MachineCluster.bootWithoutPackage(Debian.TRIXIE.plain(), SECOND, ARBITER);
    SECOND.type(EMULATE);
    SECOND.type(ALLOW_FOR_EMULATION);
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
