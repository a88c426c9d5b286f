package dev.regent.node.addon.cache;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The blocks that the primary has in memory. The format is a gzip stream with a format number, and
 * then a path and two bitmaps for each file. It stays compressed in memory.
 */
final class HotSet {
  /** The file in the primary's data directory. Backups and clones leave its directory out. */
  static final String FILE = "pg_stat_tmp/regent.cache";

  /** Limits the heap that a hot set takes. Even a random set needs only 32 kB for each GB. */
  static final int MAX_BYTES = 24 << 20;

  private static final int FORMAT = 1;

  private final List<byte[]> chunks;

  /**
   * The hot blocks of one file.
   *
   * @param buffered the blocks that were used repeatedly in {@code shared_buffers}
   * @param cached the other blocks that are in the page cache
   */
  record Entry(CachedFile file, BitSet buffered, BitSet cached) {
    int blocks() {
      return buffered.cardinality() + cached.cardinality();
    }
  }

  @FunctionalInterface
  interface Visitor {
    void visit(Entry entry) throws IOException, InterruptedException;
  }

  /** Wraps the consecutive pieces of a file. */
  HotSet(List<byte[]> chunks) {
    this.chunks = List.copyOf(chunks);
  }

  /** Passes each entry to the visitor. Fails if the file is damaged or has another format. */
  void forEach(Visitor visitor) throws IOException, InterruptedException {
    List<InputStream> pieces = chunks.stream().<InputStream>map(ByteArrayInputStream::new).toList();
    try (InputStream all = new SequenceInputStream(Collections.enumeration(pieces));
        DataInputStream in =
            new DataInputStream(new BufferedInputStream(new GZIPInputStream(all)))) {
      if (in.readInt() != FORMAT) {
        throw new IOException("the primary's hot set has an unknown format: upgrade this member");
      }
      while (in.read() > 0) {
        visitor.visit(new Entry(new CachedFile(in.readUTF()), bitmap(in), bitmap(in)));
      }
    } catch (IllegalArgumentException e) {
      throw new IOException("the primary's hot set is damaged", e);
    }
  }

  private static BitSet bitmap(DataInputStream in) throws IOException {
    return BitSet.valueOf(in.readNBytes(in.readUnsignedShort()));
  }

  /** Writes a hot set. Closing the writer closes the stream. */
  static final class Writer implements Closeable {
    private final DataOutputStream out;

    Writer(OutputStream stream) throws IOException {
      out = new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(stream)));
      out.writeInt(FORMAT);
    }

    void add(Entry entry) throws IOException {
      out.write(1);
      out.writeUTF(entry.file().path());
      for (BitSet blocks : List.of(entry.buffered(), entry.cached())) {
        byte[] bitmap = blocks.toByteArray();
        out.writeShort(bitmap.length);
        out.write(bitmap);
      }
    }

    @Override
    public void close() throws IOException {
      out.close();
    }
  }
}
