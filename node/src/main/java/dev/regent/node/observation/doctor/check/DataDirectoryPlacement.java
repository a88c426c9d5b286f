package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.protocol.status.Finding;
import java.io.IOException;
import java.util.List;

/** Checks that a rewind or a clone could replace the data directory, before one is needed. */
public record DataDirectoryPlacement(Placement placement) implements Check {
  @Override
  public List<Finding> findings() throws IOException {
    return placement.obstacle().map(Placement.Obstacle::finding).stream().toList();
  }
}
