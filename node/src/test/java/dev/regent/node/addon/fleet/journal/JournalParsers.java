package dev.regent.node.addon.fleet.journal;

import dev.regent.node.consensus.witness.Bookmark;
import dev.regent.node.consensus.witness.Checksum;
import dev.regent.node.consensus.witness.RecordFormat;
import dev.regent.node.disk.Disk;
import dev.regent.testing.fuzz.Parser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The parser of a shared arbiter's journal, for {@code FuzzTest}. */
public final class JournalParsers {
  private static final Bookmark RELEASED =
      new Bookmark(
          UUID.fromString("ac8e6b11-274f-4f98-b786-a3976b3dae07"),
          UUID.fromString("35be3695-d109-49d7-b6eb-1b622a0ea6b9"));

  private JournalParsers() {}

  public static Parser journal(Path folder) throws IOException {
    Path sample = Path.of("src/test/resources/witness/0.3.0/journal/" + RELEASED.journal());
    Disk unsynced =
        new Disk() {
          @Override
          public byte[] read(Path file) throws IOException {
            return Files.readAllBytes(file);
          }

          @Override
          public void force(Path directory) {}

          @Override
          public Draft create(Path file) {
            throw new UnsupportedOperationException();
          }

          @Override
          public void createFolder(Path directory) {
            throw new UnsupportedOperationException();
          }

          @Override
          public void rename(Path from, Path to) {
            throw new UnsupportedOperationException();
          }

          @Override
          public boolean delete(Path file) {
            throw new UnsupportedOperationException();
          }
        };
    JournalFolder journals = new JournalFolder(unsynced, folder);
    return Parser.ofFile(
            "journal",
            List.of(Checksum.remove(Files.readAllBytes(sample)).orElseThrow()),
            journals.file(RELEASED.journal()),
            () -> {
              Optional<byte[]> entry = journals.find(RELEASED);
              return entry.isPresent() && RecordFormat.parseJson(entry.get()).bookmark().isEmpty();
            })
        .repairedBy(Checksum::add)
        .rejectingWith(IOException.class)
        .rejectingWith(RecordFormat.UnusableException.class);
  }
}
