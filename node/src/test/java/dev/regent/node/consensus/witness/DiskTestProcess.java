package dev.regent.node.consensus.witness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.voter.Records;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes a witness record in a separate process, to which real limits and permissions can apply.
 */
final class DiskTestProcess {
  private final Path folder;
  private final List<String> troubles = new ArrayList<>();
  private final RecordStore store;

  private DiskTestProcess(Path folder) {
    this.folder = folder;
    this.store =
        new RecordStore(new LocalRecord(folder), Records.CLUSTER, Records.ARBITER, troubles::add);
  }

  private static WitnessIdentity identity(Path folder) {
    return new WitnessIdentity(
        Records.CLUSTER,
        Records.ARBITER,
        Records.CONFIGURED,
        false,
        Optional.empty(),
        Duration.ofSeconds(1),
        new LocalRecord(folder));
  }

  /** Takes the name of a test case and its directories. Exits with status 1 if the case fails. */
  public static void main(String... arguments) throws Exception {
    Path folder = Path.of(arguments[1]);
    switch (arguments[0]) {
      case "full" -> new DiskTestProcess(folder).fullDisk();
      case "limited" -> new DiskTestProcess(folder).fileSizeLimit();
      case "read-only" -> new DiskTestProcess(folder).readOnlyFolder();
      default -> verify(folder);
    }
  }

  private void fullDisk() throws IOException {
    assertThat(store.find()).isEmpty();
    assertThat(store.keep(Records.empty()).join()).isTrue();
    Path ballast = folder.resolve("ballast");
    fill(ballast);
    refused("No space left on device");
    Files.delete(ballast);
    takenAgain();
  }

  private static void fill(Path ballast) throws IOException {
    Files.createFile(ballast);
    try {
      while (Files.size(ballast) < 1 << 24) {
        Files.write(ballast, new byte[1024], StandardOpenOption.APPEND);
      }
    } catch (IOException full) {
      return;
    }
    throw new IOException("this disk is too large to be filled");
  }

  private void fileSizeLimit() throws Exception {
    assertThat(store.find()).isEmpty();
    assertThat(store.keep(Records.empty()).join()).isTrue();
    limit("700:");
    refused("File too large");
    limit("unlimited:");
    takenAgain();
  }

  private static void limit(String bytes) throws Exception {
    String me = Long.toString(ProcessHandle.current().pid());
    assertThat(new ProcessBuilder("prlimit", "--pid", me, "--fsize=" + bytes).start().waitFor())
        .isZero();
  }

  private void readOnlyFolder() throws IOException {
    assertThat(store.keep(Records.empty()).join()).isTrue();
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("r-xr-xr-x"));
    refused("chmod -R u+rwX " + folder);
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    takenAgain();
  }

  private void refused(String why) throws IOException {
    assertThat(store.keep(Records.full()).join()).isFalse();
    assertThat(store.keep(Records.full()).join()).isFalse();
    assertThat(troubles).singleElement().asString().contains(why);
    assertThat(folder.resolve("record.json.tmp")).doesNotExist();
    assertThat(Files.readAllBytes(folder.resolve("record.json")))
        .isEqualTo(RecordFiles.render(Records.empty()));
  }

  private void takenAgain() {
    assertThat(store.keep(Records.full()).join()).isTrue();
    assertThat(troubles).hasSize(2).last().isEqualTo("");
    assertThat(store.find()).contains(Records.full());
  }

  private static void verify(Path folder) {
    try {
      Witness.verify(identity(folder));
      System.out.println("starts");
    } catch (IllegalStateException e) {
      System.out.println(e.getMessage());
    }
  }
}
