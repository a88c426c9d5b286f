package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.config.AsynchronousMark;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.PromotionMark;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Prepares a data directory for use by this member, and gives it a new copy id (S4). The directory
 * comes from another member or from an existing standby.
 */
public record CopyPreparation(MemberId me, DataFolder folder, Configuration configuration) {
  /**
   * Deletes the files that belong to the source, and configures the directory as a standby. The
   * copy id is written last, so that an interrupted adoption is repeated: the node adopts a marked
   * directory only while it has no copy id.
   */
  public void adapt(Path side, Copy copy) throws IOException, InterruptedException {
    int major = folder.checkVersion(side);
    CopyFile file = new CopyFile(me, side);
    file.forget();
    configuration.forgetFiles(side);
    new PromotionMark(side).remove();
    new AsynchronousMark(side).remove();
    Durable.delete(side.resolve("recovery.signal"));
    Durable.write(side.resolve("standby.signal"), "");
    configuration.generate(side, major, ControlFile.of(side).limits());
    configuration.changeRuntime(side, sources -> RuntimeSettings.EMPTY);
    file.write(copy);
    new AdoptionMark(side).remove();
  }
}
