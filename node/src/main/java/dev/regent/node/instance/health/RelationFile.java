package dev.regent.node.instance.health;

import static dev.regent.node.instance.copy.PageChecksums.PAGE;
import static dev.regent.node.instance.copy.PageChecksums.PAGES_IN_A_FILE;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.disk.FileModes;
import dev.regent.node.instance.copy.PageChecksums;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Reads the pages of a table or an index from disk.
 *
 * @param file the relation's first file, relative to the data directory
 * @param hasFirstPage whether the relation is never empty, like an index or a sequence
 */
record RelationFile(Path data, String file, boolean hasFirstPage, boolean hasChecksums) {

  // The positions are those of BTMetaPageData and BTPageOpaqueData in PostgreSQL's nbtree.h.
  private static final int BTREE_MAGIC = 0x053162;
  private static final int MAGIC_POSITION = 24;
  private static final int ROOT_POSITION = 32;
  private static final List<Integer> SIBLING_POSITIONS = List.of(PAGE - 16, PAGE - 12);

  private static final ByteBuffer ZEROS = ByteBuffer.allocate(PAGE).asReadOnlyBuffer();

  /** What is wrong with a file. */
  record Flaw(Kind kind, long block, String text) {}

  enum Kind {
    MISSING,
    UNREADABLE,
    /** The content may be merely outdated, until a checkpoint has written the shared buffers. */
    CONTENT
  }

  /** Examines the relation's structure near the suspect block, and the pages in this range. */
  Optional<Flaw> flaw(long suspect, long from, long pages) throws IOException {
    try {
      if (Files.notExists(data.resolve(file))) {
        return Optional.of(new Flaw(Kind.MISSING, 0, "is missing"));
      }
      Optional<Flaw> invalid =
          find(
                  from,
                  pages,
                  (page, block) -> !PageChecksums.isValid(page, block.intValue(), hasChecksums))
              .map(block -> content(block, "has an invalid page in block " + block));
      return invalid.isPresent() || !hasFirstPage ? invalid : structure(suspect);
    } catch (AccessDeniedException e) {
      FileModes.restorePath(data, Path.of(e.getFile()));
      throw e;
    } catch (IOException e) {
      String error = Failures.describe(e);
      if (e instanceof ClosedChannelException || ProcessFailure.isShortage(error)) {
        throw e;
      }
      return Optional.of(new Flaw(Kind.UNREADABLE, suspect, "cannot be read: " + error));
    }
  }

  /** Looks for the traces of a table that recovery has recreated with only some of its pages. */
  Optional<Flaw> gap(long expectedPages) throws IOException {
    return page(Math.max(0, expectedPages - 1)).isEmpty()
        ? Optional.of(content(0, "is truncated"))
        : find(0, PAGES_IN_A_FILE, (page, block) -> page.equals(ZEROS)).map(RelationFile::zeros);
  }

  boolean hasContentIn(long block) throws IOException {
    return !page(block).orElse(ZEROS).equals(ZEROS);
  }

  boolean beginsWithZeros() throws IOException {
    return page(0).filter(ZEROS::equals).isPresent();
  }

  private Optional<Flaw> structure(long suspect) throws IOException {
    Optional<ByteBuffer> first = page(0);
    if (first.isEmpty()) {
      return Optional.of(content(0, "is empty"));
    } else if (first.get().equals(ZEROS)) {
      return Optional.of(zeros(0));
    }
    return first.get().getInt(MAGIC_POSITION) == BTREE_MAGIC
        ? brokenLink(suspect)
        : Optional.empty();
  }

  /**
   * Follows some links of a B-tree: to the root, and from the pages near the suspect block and near
   * the end. PostgreSQL extends the file before it links a page, and never shortens it.
   */
  private Optional<Flaw> brokenLink(long block) throws IOException {
    long end = Files.size(data.resolve(file)) / PAGE;
    for (long from : List.of(0L, end - 2, end - 1, block - 2, block - 1, block + 1)) {
      ByteBuffer page = page(Math.max(0, from)).orElse(ZEROS);
      for (int position : from > 0 ? SIBLING_POSITIONS : List.of(ROOT_POSITION)) {
        long link = Integer.toUnsignedLong(page.getInt(position));
        Optional<ByteBuffer> target = page(link);
        if (target.isEmpty()) {
          return Optional.of(content(link, "ends before block " + link));
        } else if (target.get().equals(ZEROS)) {
          return Optional.of(zeros(link));
        }
      }
    }
    return Optional.empty();
  }

  private static Flaw zeros(long block) {
    return content(block, "has zeros in block " + block);
  }

  private static Flaw content(long block, String text) {
    return new Flaw(Kind.CONTENT, block, text);
  }

  private Optional<Long> find(long from, long pages, BiPredicate<ByteBuffer, Long> isBad)
      throws IOException {
    for (long block = from; block < from + pages; block++) {
      Optional<ByteBuffer> page = page(block);
      if (page.isEmpty()) {
        break; // The length is no proof, because vacuum shortens a table.
      } else if (isBad.test(page.get(), block)) {
        return Optional.of(block);
      }
    }
    return Optional.empty();
  }

  /** Reads a block; empty if the relation's files end before it. */
  private Optional<ByteBuffer> page(long block) throws IOException {
    long segment = block / PAGES_IN_A_FILE;
    ByteBuffer page = ByteBuffer.allocate(PAGE).order(ByteOrder.nativeOrder());
    try (FileChannel channel =
        FileChannel.open(data.resolve(segment == 0 ? file : file + "." + segment))) {
      boolean isWhole = channel.read(page, block % PAGES_IN_A_FILE * PAGE) == PAGE;
      return isWhole ? Optional.of(page.flip()) : Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }
}
