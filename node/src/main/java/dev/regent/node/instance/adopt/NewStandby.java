package dev.regent.node.instance.adopt;

import dev.regent.core.values.Retention;
import dev.regent.node.instance.copy.Attempt;
import dev.regent.node.instance.copy.Cloning;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.KeptCopies;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.Upstream;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the data for a new standby. Adopts the local data directory if it is marked for
 * adoption, and otherwise clones another member.
 */
public record NewStandby(DataFolder folder, StandbyAdoption adoption, Cloning cloning) {
  private static final Logger LOG = LoggerFactory.getLogger(NewStandby.class);

  /** Adopts the local directory or clones the source. */
  public DataDirectory.Present from(
      Upstream source, Retention retention, Optional<KeptCopies.Reason> aside, Attempt attempt)
      throws Exception {
    Inspection inspection = new Inspection(folder);
    if (inspection.isToBeAdopted()) {
      attempt.onCancel(adoption::cancel);
      Optional<String> mismatch = adoption.to(source, attempt::isWanted);
      if (mismatch.isEmpty()) {
        return inspection.present();
      }
      LOG.warn(
          "the database in {} cannot be adopted and is replaced by a clone of the primary: {}",
          folder.data,
          mismatch.get());
    }
    return cloning.from(source, retention, aside, attempt);
  }
}
