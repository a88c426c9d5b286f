package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/**
 * Copies files from the source server, and transfers only the chunks that differ from an older
 * local version. Chunks are compared by content, so it does not matter where the older version came
 * from.
 *
 * @param between called after each chunk
 * @param reused receives the size of each chunk that did not have to be transferred
 * @param continues whether the target's pages were copied during the same backup, so that its WAL
 *     brings them up to date
 */
record FileCopy(
    RemoteFiles remote,
    PageChecksums pages,
    RemoteFiles.Between between,
    LongConsumer reused,
    boolean continues) {
  private static final int CHUNK = RemoteFiles.CHUNK;

  /** How many chunks of 1 MB are compared by one query. */
  private static final int CHUNKS = 32;

  /** A file below this size is always transferred, because that is as fast as comparing it. */
  private static final int WORTH_COMPARING = CHUNK / 8;

  /** With one request at a time, the source, the link and this member would work in turns. */
  private static final int READ_AHEAD = 4 * CHUNK;

  private static final int DIGEST = 32;

  /**
   * Copies a file, or as much of it as exists.
   *
   * @param to the target; an older version there is updated where it differs
   * @param old another older version, used if the target does not exist
   */
  void run(String path, long size, Path to, Path old) throws SQLException, IOException {
    boolean here = Files.isRegularFile(to, LinkOption.NOFOLLOW_LINKS);
    if (here && continues && PageChecksums.isRelation(path)) {
      append(path, size, to);
      return;
    }
    Path known = here ? to : old;
    if (size < WORTH_COMPARING || !Files.isRegularFile(known)) {
      if (here) {
        Files.delete(to);
      } else if (Files.exists(to, LinkOption.NOFOLLOW_LINKS)) {
        Durable.deleteTree(to);
      }
      sendAll(path, size, to);
      return;
    }
    try (FileChannel file =
            here ? FileChannel.open(to, StandardOpenOption.WRITE) : OwnerOnly.create(to);
        FileChannel older = FileChannel.open(known, StandardOpenOption.READ)) {
      long end = 0;
      while (end < size) {
        long next = compare(path, size, end, older, file, here);
        if (next == end) {
          break; // The file was dropped or truncated. The WAL contains that change.
        }
        end = next;
      }
      file.truncate(end);
    }
  }

  /**
   * Requests a small file in advance, if it will be transferred. Returns false for an entry that
   * makes requests of its own, because those would discard the answers for later files.
   */
  boolean prefetch(String prefix, RemoteFiles.Entry entry, Path folder) {
    if (entry.isFolder() || entry.size() >= WORTH_COMPARING) {
      return false;
    }
    String path = prefix + entry.name();
    if (entry.size() > 0
        && !(continues
            && PageChecksums.isRelation(path)
            && folder.resolve(entry.name()).toFile().length() >= entry.size())) {
      remote.prefetch(path, 0);
    }
    return true;
  }

  private void sendAll(String path, long size, Path to) throws SQLException, IOException {
    try (FileChannel file = OwnerOnly.create(to)) {
      sendFrom(path, 0, size, file);
    }
  }

  private void append(String path, long size, Path to) throws SQLException, IOException {
    long length = Files.size(to);
    long whole = length - length % CHUNK;
    // A file that has its full length needs no request, which matters with many small files.
    boolean isComplete = length >= size && length % PageChecksums.PAGE == 0;
    reused.accept(isComplete ? length : whole);
    between.run();
    if (!isComplete) {
      try (FileChannel file = FileChannel.open(to, StandardOpenOption.WRITE)) {
        sendFrom(path, whole, size, file.truncate(whole));
      }
    }
  }

  private void sendFrom(String path, long from, long size, FileChannel file)
      throws SQLException, IOException {
    for (long end = from, sent = CHUNK; sent == CHUNK && end < size; end += sent) {
      for (long next = end; next < Math.min(size, end + READ_AHEAD); next += CHUNK) {
        remote.prefetch(path, next);
      }
      sent = send(path, end, file);
    }
  }

  /**
   * Compares the next batch of chunks and transfers those that differ. Returns the file offset at
   * which the batch ends.
   */
  private long compare(
      String path, long size, long from, FileChannel older, FileChannel file, boolean inPlace)
      throws SQLException, IOException {
    int chunks = (int) Math.min(CHUNKS, (size - from + CHUNK - 1) / CHUNK);
    BitSet damaged = new BitSet();
    CompletableFuture<byte[]> ours =
        CompletableFuture.supplyAsync(
            () -> digests(path, older, from, chunks, damaged),
            Threads.platformPerTask("comparing"));
    byte[] theirs = remote.digests(path, from, chunks);
    byte[] here = ours.join();
    long end = from;
    for (int at = 0; at + DIGEST <= theirs.length; at += DIGEST) {
      boolean same = Arrays.equals(theirs, at, at + DIGEST, here, at, at + DIGEST);
      // If the source file was truncated, both chunks may be empty, and the offset may lie beyond
      // the end of the older file. The length is then 0.
      long length = same ? Math.clamp(older.size() - end, 0, CHUNK) : send(path, end, file);
      if (same && damaged.get(at / DIGEST)) {
        pages.note(path); // The page is damaged on the source as well.
      }
      if (same && !inPlace) {
        transfer(older, end, length, file);
      }
      if (same) {
        reused.accept(length);
        between.run();
      }
      end += length;
      if (length < CHUNK) {
        break;
      }
    }
    return end;
  }

  private long send(String path, long from, FileChannel file) throws SQLException, IOException {
    byte[] chunk = remote.chunk(path, from);
    if (!pages.areValid(path, from, ByteBuffer.wrap(chunk))) {
      chunk = remote.chunk(path, from); // The chunk may have been read while it was being written.
      if (!pages.areValid(path, from, ByteBuffer.wrap(chunk))) {
        pages.note(path);
      }
    }
    ByteBuffer rest = ByteBuffer.wrap(chunk);
    while (rest.hasRemaining()) {
      file.write(rest, from + rest.position());
    }
    between.run();
    return chunk.length;
  }

  private static void transfer(FileChannel from, long start, long length, FileChannel to)
      throws IOException {
    to.position(start);
    for (long done = 0; done < length; ) {
      done += from.transferTo(start + done, length - done, to);
    }
  }

  private byte[] digests(String path, FileChannel file, long from, int chunks, BitSet damaged) {
    try {
      MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
      ByteBuffer buffer = ByteBuffer.allocate(CHUNK);
      ByteBuffer all = ByteBuffer.allocate(chunks * DIGEST);
      for (int i = 0; i < chunks; i++) {
        buffer.clear();
        long at = from + (long) i * CHUNK;
        while (buffer.hasRemaining() && file.read(buffer, at + buffer.position()) > 0) {}
        if (!pages.areValid(path, at, buffer.flip())) {
          damaged.set(i);
        }
        sha256.update(buffer);
        all.put(sha256.digest());
      }
      return all.array();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e); // Every Java runtime has SHA-256.
    } catch (IOException e) {
      // If the local file cannot be read, no digest matches and the chunks are transferred.
      return new byte[chunks * DIGEST];
    }
  }
}
