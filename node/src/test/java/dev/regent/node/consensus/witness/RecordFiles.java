package dev.regent.node.consensus.witness;

import dev.regent.core.voter.Records;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The files of sample witness records. */
public final class RecordFiles {
  private RecordFiles() {}

  /** Renders the record as a file that needs no journal. */
  static byte[] render(WitnessRecord record) {
    return RecordFormat.render(new RecordFormat.Content(record, Optional.empty()));
  }

  /** Returns the file content of the {@link Records#full} record. */
  public static byte[] file() {
    return render(Records.full());
  }

  /** Writes the {@link Records#full} record to its file. */
  public static void keep(Path folder) throws IOException {
    new RecordFile(new LocalDisk(), Files.createDirectories(folder)).write(Records.full());
  }
}
