package dev.regent.node.addon.backup.find;

import dev.regent.node.postgres.catalog.CatalogFile;
import dev.regent.node.postgres.wal.WalRecord;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The parts of a WAL record that {@code pg_waldump} does not print, or prints ambiguously. The
 * layout is that of PostgreSQL's {@code xlogrecord.h}, REL_15_STABLE to REL_18_STABLE.
 */
final class RawRecord {
  static final int PAGE_SIZE = 8192;

  // These are the IDs of the headers that are not block references.
  private static final int TOP_LEVEL_TRANSACTION = 252;
  private static final int ORIGIN = 253;
  private static final int LONG_DATA = 254;
  private static final int SHORT_DATA = 255;

  private static final int FORK = 0x0F;
  private static final int HAS_IMAGE = 0x10;
  private static final int SAME_RELATION = 0x80;
  private static final int HAS_HOLE = 0x01;
  private static final int COMPRESSED = 0x1C;

  /** The offsets of the length and of the text of the identifier in {@code xl_xact_prepare}. */
  private static final int GID_LENGTH = 54;

  private static final int GID = 72;

  private final ByteBuffer bytes;
  private final List<Header> headers = new ArrayList<>();
  private final int mainData;

  /** Reads a record that {@code pg_waldump} has printed, or the beginning of a long one. */
  interface Source {
    RawRecord read(Lsn position) throws IOException;
  }

  /**
   * A block that the record changes.
   *
   * @param page the block's image; empty if the record has none, or a compressed one
   */
  record Block(int number, Optional<ByteBuffer> page, ByteBuffer data) {}

  private record Header(int number, int imageLength, int hole, boolean isReadable, int length) {}

  /** Parses the headers. The buffer may lack the end of a long record. */
  RawRecord(ByteBuffer bytes) {
    this.bytes = bytes.order(ByteOrder.nativeOrder());
    int total = bytes.getInt(0);
    int payload = 0;
    boolean hasMainData = false;
    for (bytes.position(WalRecord.HEADER); !hasMainData && bytes.position() + payload < total; ) {
      int id = Byte.toUnsignedInt(bytes.get());
      switch (id) {
        case TOP_LEVEL_TRANSACTION -> skip(4);
        case ORIGIN -> skip(2);
        case SHORT_DATA, LONG_DATA -> {
          skip(id == SHORT_DATA ? 1 : 4);
          hasMainData = true;
        }
        default -> {
          headers.add(blockHeader());
          payload += headers.getLast().imageLength() + headers.getLast().length();
        }
      }
    }
    mainData = bytes.position() + payload;
  }

  private Header blockHeader() {
    int flags = bytes.get();
    int length = Short.toUnsignedInt(bytes.getShort());
    int imageLength = 0;
    int hole = 0;
    boolean isReadable = false;
    if ((flags & HAS_IMAGE) != 0) {
      imageLength = Short.toUnsignedInt(bytes.getShort());
      hole = Short.toUnsignedInt(bytes.getShort());
      int image = bytes.get();
      isReadable = (image & COMPRESSED) == 0 && (flags & FORK) == 0 && imageLength <= PAGE_SIZE;
      skip((image & HAS_HOLE) != 0 && (image & COMPRESSED) != 0 ? 2 : 0);
    }
    skip((flags & SAME_RELATION) == 0 ? 12 : 0);
    return new Header(bytes.getInt(), imageLength, hole, isReadable, length);
  }

  private void skip(int count) {
    bytes.position(bytes.position() + count);
  }

  List<Block> blocks() {
    List<Block> blocks = new ArrayList<>();
    int at = bytes.position();
    for (Header header : headers) {
      Optional<ByteBuffer> page =
          header.isReadable() ? Optional.of(page(header, at)) : Optional.empty();
      at += header.imageLength();
      blocks.add(new Block(header.number(), page, slice(at, header.length())));
      at += header.length();
    }
    return blocks;
  }

  private ByteBuffer page(Header header, int at) {
    int rest = header.imageLength() - header.hole();
    return ByteBuffer.allocate(PAGE_SIZE)
        .order(ByteOrder.nativeOrder())
        .put(0, bytes, at, header.hole())
        .put(PAGE_SIZE - rest, bytes, at + header.hole(), rest);
  }

  ByteBuffer mainData() {
    return slice(mainData, bytes.limit() - mainData);
  }

  private ByteBuffer slice(int at, int length) {
    return bytes.slice(at, length).order(ByteOrder.nativeOrder());
  }

  String restorePointName() {
    return CatalogFile.name(mainData(), Long.BYTES);
  }

  Instant restorePointTime() {
    return WalRecord.of(bytes, slice(WalRecord.HEADER, bytes.limit() - WalRecord.HEADER)).time();
  }

  /** Returns the identifier that a client gave to {@code PREPARE TRANSACTION}. */
  String preparedName() {
    ByteBuffer data = mainData();
    return StandardCharsets.ISO_8859_1
        .decode(data.slice(GID, Short.toUnsignedInt(data.getShort(GID_LENGTH))))
        .toString();
  }
}
