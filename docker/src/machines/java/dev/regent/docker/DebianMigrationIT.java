package dev.regent.docker;

import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.TIMEOUT;

import dev.regent.testing.Area;
import java.io.IOException;

/** Debian's layout has the unit {@code patroni@}, and its configuration files in {@code /etc}. */
@Area("patroni-layouts")
final class DebianMigrationIT extends LayoutCases {
  @Override
  void startPatroni() throws IOException {
    PatroniMachines.begin("");
    FIRST.type(
        PatroniMachines.CONTROL
            + "edit-config --force --pg archive_mode=on --pg 'archive_command=%s'"
                .formatted(OwnBackups.ARCHIVE));
    String pending =
        "select count(*) from pg_settings where name = 'archive_mode' and pending_restart";
    cluster.await.until(
        "both servers need a restart",
        TIMEOUT,
        () -> PatroniMachines.DATA.stream().allMatch(it -> it.sql(pending).equals("1")));
    FIRST.type(PatroniMachines.CONTROL + "restart --force 17-main");
    PatroniMachines.awaitReplica(FIRST, SECOND);
  }
}
