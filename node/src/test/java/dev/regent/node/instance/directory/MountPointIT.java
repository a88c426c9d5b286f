package dev.regent.node.instance.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.node.disk.DataLocation;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.testing.NeedsRoot;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A data directory on a real mount point, in a private mount namespace. */
@NeedsRoot
public class MountPointIT {
  @TempDir Path folder;

  @Test
  void databaseAtTheRootOfADiskCanBeReplacedAfterTheFixThatItsObstacleNames() throws Exception {
    assumeTrue(
        onMountPoint("true").waitFor() == 0,
        "SKIPPED: this needs unshare (util-linux) and the right to mount a tmpfs");
    Process trial =
        onMountPoint(
            Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
            "-XX:-UsePerfData",
            "-cp",
            System.getProperty("java.class.path", ""),
            MountPointIT.class.getName(),
            folder.toString());
    String output = new String(trial.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(trial.waitFor()).as(output).isZero();
  }

  private Process onMountPoint(String... program) throws Exception {
    String script =
        "exec unshare --map-root-user --mount sh -c"
            + " 'mount -t tmpfs -o size=1m none \"$0\" && exec \"$@\"' \"$0\" \"$@\"";
    List<String> command = new ArrayList<>(List.of("sh", "-c", script, folder.toString()));
    command.addAll(List.of(program));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  /** Runs inside the namespace, where the argument is an empty mount point. */
  public static void main(String[] arguments) throws Exception {
    Path disk = Path.of(arguments[0]);
    assertThat(DataLocation.of(disk)).isEqualTo(disk.resolve("pgdata"));

    Files.createDirectory(disk.resolve("lost+found"));
    Files.writeString(disk.resolve("PG_VERSION"), "17");
    assertThatThrownBy(new Placement(DataLocation.of(disk))::require)
        .hasMessageContaining("regent move-data " + disk);

    new DataMove(disk).to(disk, line -> {});
    Path data = DataLocation.of(disk);
    new Placement(data).require();
    SideFolder side = new SideFolder(data);
    side.moveAsideForRewind();
    assertThat(DataLocation.of(disk)).isEqualTo(data);
    side.adoptRewound();
    assertThat(data.resolve("PG_VERSION")).hasContent("17");
  }
}
