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
 * Checks that a standby has enough disk space to be cloned again. The old data directory is kept
 * until the new clone is complete, so both must fit.
 *
 * @param beside the directory in which the clone is made
 */
public record CloneDiskSpace(Queries postgres, Path beside) implements Check {
  private static final String SIZE =
      "select sum(pg_database_size(oid)) from pg_database where pg_is_in_recovery() having count(*)"
          + " > 0";

  @Override
  public List<Finding> findings() throws IOException {
    List<Finding> findings = new ArrayList<>();
    for (List<String> row : postgres.rows(SIZE)) {
      long needed = Long.parseLong(row.getFirst()) >> 20;
      long free = Files.getFileStore(beside).getUsableSpace() >> 20;
      if (free < needed) {
        findings.add(
            Finding.warning(
                ProblemCode.NO_SPACE_FOR_CLONE,
                "%d MB are free in %s, but a new clone needs %d MB next to the old data"
                    .formatted(free, beside, needed),
                "enlarge the disk, so that this member can rebuild its data automatically"));
      }
    }
    return findings;
  }
}
