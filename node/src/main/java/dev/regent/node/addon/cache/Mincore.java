package dev.regent.node.addon.cache;

import static dev.regent.node.runtime.Libc.addressOf;
import static dev.regent.node.runtime.Libc.call;
import static dev.regent.node.runtime.Libc.function;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;

/**
 * Asks Linux with mincore(2) which blocks of a file are in the page cache. No block is read. Not
 * thread-safe.
 */
final class Mincore implements PageCache {
  private static final int MAX_PATH = 4096;
  private static final int MIN_PAGE = 4096;
  private static final long READ_ONLY_CLOSE_ON_EXEC = 0x80000;
  private static final long PROT_READ = 1;
  private static final long MAP_SHARED = 1;

  private final MethodHandle open = function("open");
  private final MethodHandle close = function("close");
  private final MethodHandle mmap = function("mmap");
  private final MethodHandle munmap = function("munmap");
  private final MethodHandle mincore = function("mincore");
  private final int pageSize = (int) call(function("getpagesize"));

  /** Holds the file's name, and then one byte for each of its pages. */
  private final ByteBuffer buffer =
      ByteBuffer.allocateDirect(CachedFile.MAX_BLOCKS * (CachedFile.BLOCK / MIN_PAGE));

  private final long address = addressOf(buffer);

  /** Fails if this JVM cannot call the C library. */
  Mincore() throws IOException {}

  @Override
  public BitSet cached(Path file, int blocks) throws IOException {
    BitSet cached = new BitSet(blocks);
    byte[] name = (file + "\0").getBytes(StandardCharsets.UTF_8);
    if (blocks == 0 || name.length > MAX_PATH) {
      return cached;
    }
    buffer.put(0, name);
    int descriptor = (int) call(open, address, READ_ONLY_CLOSE_ON_EXEC);
    if (descriptor < 0) {
      if (Files.notExists(file)) {
        return cached; // PostgreSQL deletes files at any time.
      }
      throw failure("open", file);
    }
    long length = (long) Math.min(blocks, CachedFile.MAX_BLOCKS) * CachedFile.BLOCK;
    long mapping = call(mmap, 0, length, PROT_READ, MAP_SHARED, descriptor, 0);
    call(close, descriptor);
    if (mapping == -1) {
      throw failure("mmap", file);
    }
    int result = (int) call(mincore, mapping, length, address);
    call(munmap, mapping, length);
    if (result != 0) {
      throw failure("mincore", file);
    }
    for (long at = 0; at < length; at += CachedFile.BLOCK) {
      if (isResident(at) && isResident(at + CachedFile.BLOCK - 1)) {
        cached.set((int) (at / CachedFile.BLOCK));
      }
    }
    return cached;
  }

  private static IOException failure(String call, Path file) {
    return new IOException(
        ("the system call %s failed for %s, because its file system or a filter such as"
                + " SystemCallFilter does not allow it")
            .formatted(call, file));
  }

  private boolean isResident(long offset) {
    return (buffer.get((int) (offset / pageSize)) & 1) != 0;
  }
}
