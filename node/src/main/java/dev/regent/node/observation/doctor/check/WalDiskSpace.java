package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.observation.doctor.Queries;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that the disk can hold the WAL that PostgreSQL may retain for a stopped standby.
 *
 * @param wal the WAL directory
 */
public record WalDiskSpace(Queries postgres, Path wal) implements Check {
  private static final String WAL_GROWTH_QUERY =
      """
      select pg_size_bytes(current_setting('max_slot_wal_keep_size')) - sum(size) from pg_ls_waldir()""";

  @Override
  public List<Finding> findings() throws IOException {
    List<Finding> findings = new ArrayList<>();
    for (List<String> row : postgres.rows(WAL_GROWTH_QUERY)) {
      long more = Long.parseLong(row.getFirst()) >> 20;
      long free = Files.getFileStore(wal).getUsableSpace() >> 20;
      if (free < more) {
        findings.add(
            Finding.warning(
                ProblemCode.NO_SPACE_FOR_WAL,
                "%d MB are free in %s, but PostgreSQL may retain %d MB more WAL for a stopped standby"
                    .formatted(free, wal, more),
                "enlarge the disk, or lower postgres.settings.max_slot_wal_keep_size in application.conf"));
      }
    }
    return findings;
  }
}
