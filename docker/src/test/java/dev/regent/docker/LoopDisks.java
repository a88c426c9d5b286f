package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.cluster.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * An ext4 file system on a loop device for each member. Unlike a kill, a power cut of these disks
 * loses what was not flushed. It needs root, and a Docker engine on this machine.
 */
public final class LoopDisks implements AutoCloseable {
  /** Also releases a device that an interrupted run has left behind. */
  private static final String REMOVE =
      """
      [ ! -f "$disk.img" ] || losetup --noheadings --output NAME --associated "$disk.img" | xargs -r losetup --detach
      rm -f "$disk" "$disk.img"
      """;

  private static final String CREATE =
      """
      truncate --size=3G "$disk.img"
      mkfs.ext4 -q -E root_owner=999:999 "$disk.img"
      debugfs -w -R 'rmdir lost+found' "$disk.img"
      device=$(losetup --find --show "$disk.img")
      ln -s "$device" "$disk"
      """;

  /**
   * Without its option -f, the shutdown flushes neither the data nor the journal. The comparison of
   * the device numbers keeps it away from every file system of this machine.
   */
  private static final String SHUT_DOWN =
      """
      cd "/proc/$(docker inspect --format '{{.State.Pid}}' "$container")/root/var/lib/regent"
      mounted=$(stat --format=%d .)
      loop=$(stat --dereference --format=%r "$disk")
      [ "$mounted" = "$loop" ]
      echo unflushed >canary
      xfs_io -x -c shutdown .
      """;

  private final ContainerCluster cluster;
  private final List<Member> members;

  private LoopDisks(ContainerCluster cluster, List<Member> members) {
    this.cluster = cluster;
    this.members = members;
  }

  static LoopDisks create(ContainerCluster cluster, List<Member> members) {
    members.forEach(member -> onHost(member, REMOVE + CREATE));
    return new LoopDisks(cluster, members);
  }

  /** Pauses the members first, so that none of them notices that its disk has failed. */
  public void cutPower(Member... victims) {
    Compose.members("pause", victims);
    Stream.of(victims).forEach(member -> onHost(member, SHUT_DOWN));
    cluster.kill(victims);
  }

  /** Starts the members, and fails unless the cut has lost the write that preceded it. */
  public void restorePower(Member... victims) {
    cluster.start(victims);
    for (Member member : victims) {
      assertThat(run(member, "[ ! -e canary ] || { cat canary; rm canary; }"))
          .as("the canary of %s after the power cut", member)
          .doesNotContain("unflushed");
    }
  }

  /** Runs a script on a member's disk, even if the member is stopped. */
  public String run(Member member, String script) {
    return Program.docker(
        "run",
        "--rm",
        "--network=none",
        "--volume=%s_%s:/var/lib/regent".formatted(Compose.PROJECT, member),
        "--entrypoint=sh",
        cluster.image(),
        "-ec",
        script);
  }

  private static void onHost(Member member, String script) {
    Program.run(
            List.of("bash", "-euc", script),
            Map.of(
                "disk",
                Output.file("disks", member.service()).toString(),
                "container",
                Compose.container(member)),
            "",
            TestCluster.TIMEOUT)
        .orFail();
  }

  /** Removes the cluster and its disks. */
  @Override
  public void close() {
    cluster.down();
    members.forEach(member -> onHost(member, REMOVE));
  }
}
