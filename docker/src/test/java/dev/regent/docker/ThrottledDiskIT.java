package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.NeedsRoot;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Small WAL limits and a disk that the kernel throttles stand for a large database. During one
 * clone, clients write several times as much WAL as the primary keeps for a member.
 */
@OnContainers
@NeedsRoot
@Area("large-database")
final class ThrottledDiskIT {
  private static final int WAL_LIMIT_MEGABYTES = 32;

  private static final String SETTINGS =
      """
      regent.postgres.settings {
        wal_keep_size = 8MB, min_wal_size = 16MB, max_wal_size = 32MB, max_slot_wal_keep_size = %dMB
      }
      """
          .formatted(WAL_LIMIT_MEGABYTES);

  /** Limits the container $1 to $2 bytes per second on Docker's disk, with cgroup v1 or v2. */
  private static final String THROTTLE =
      """
      source=$(findmnt -nvo SOURCE --target "$(docker info --format '{{.DockerRootDir}}')")
      parent=$(lsblk -dno PKNAME "$source")
      disk=$(lsblk -dno MAJ:MIN "${parent:+/dev/}${parent:-$source}" | tr -d ' ')
      groups=/proc/$(docker inspect --format '{{.State.Pid}}' "$1")/cgroup
      if group=$(grep -oP ':blkio:\\K.*' $groups); then
        echo "$disk ${2/max/0}" | tee "/sys/fs/cgroup/blkio$group"/blkio.throttle.{read,write}_bps_device
      else
        echo "$disk rbps=$2 wbps=$2" >"/sys/fs/cgroup$(grep -oP '^0::\\K.*' $groups)/io.max"
      fi""";

  /** Writes 2 MB of WAL per second, until the container stops. */
  private static final String WRITE =
      """
      while sleep 0.25; do echo "select pg_logical_emit_message(true, '', repeat('x', 1 << 19));"; done |
        PGOPTIONS='-c synchronous_commit=local' psql -Xqh %s -U postgres >/dev/null"""
          .formatted(ContainerCluster.SOCKET);

  private static final String CONTENTS = "select count(*), sum(n) from big";

  @Test
  void aCloneOverExistingDataCompletesAtTheFirstAttemptWhileClientsWrite(ContainerCluster cluster) {
    cluster.empty(REMOTE_APPLY);
    ConfigurationFile.add(SETTINGS);
    cluster.begin();
    cluster.preventReuse();
    cluster.sql(
        PG_MASTER,
        "create table big with (fillfactor = 10) as select n, repeat('x', 700) from generate_series(1, 50000) n");
    cluster.awaitRedundant();
    long clones = count(cluster, "cloned \\d+ MB");
    RunningWriter rows = cluster.write();
    Process load = cluster.start(PG_MASTER, Output.file("logs", "wal.log"), "sh", "-c", WRITE);
    try {
      throttle(String.valueOf(8 << 20));
      String before = cluster.sql(PG_MASTER, "select pg_current_wal_lsn()");

      cluster.run("reinit pg-slave --force --yes --timeout " + TestCluster.TIMEOUT.toSeconds());
      cluster.awaitRedundant();

      String written = "select (pg_current_wal_lsn() - '%s')::int8 >> 20".formatted(before);
      assertThat(Long.parseLong(cluster.sql(PG_MASTER, written)))
          .as("megabytes of WAL during the clone")
          .isGreaterThan(2 * WAL_LIMIT_MEGABYTES);
      assertThat(count(cluster, "cloned \\d+ MB")).isEqualTo(clones + 1);
      assertThat(count(cluster, "cloning failed|has already been removed")).isZero();
      assertThat(cluster.sql(PG_SLAVE, CONTENTS)).isEqualTo(cluster.sql(PG_MASTER, CONTENTS));
      rows.finish().assertNothingLost();
    } finally {
      load.destroy();
      throttle("max"); // A process that waits for the disk cannot be killed.
    }
    cluster.down();
  }

  private static void throttle(String bytesPerSecond) {
    List<String> command =
        List.of("bash", "-euc", THROTTLE, "-", Compose.container(PG_SLAVE), bytesPerSecond);
    Program.run(command, Map.of(), "", Duration.ofMinutes(1)).orFail();
  }

  private static long count(ContainerCluster cluster, String pattern) {
    return Pattern.compile(pattern).matcher(cluster.logs().all()).results().count();
  }
}
