package dev.regent.node.disk;

import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A file's cached and durable content. Unless it was synced, a power failure may truncate it
 * anywhere, or leave zeros or old content in its remainder.
 */
final class ForgetfulFile {
  private byte[] content;
  private byte[] forced = new byte[0];
  private boolean dirty;
  private boolean lost;

  private ForgetfulFile(byte[] content, boolean dirty) {
    this.content = content;
    this.dirty = dirty;
  }

  static ForgetfulFile created() {
    return new ForgetfulFile(new byte[0], true);
  }

  static ForgetfulFile onDisk(byte[] content) {
    return new ForgetfulFile(content, false);
  }

  byte[] content() {
    return content.clone();
  }

  void write(byte[] next) {
    content = next.clone();
    dirty = true;
  }

  void force() {
    if (!lost) {
      forced = content;
      dirty = false;
    }
  }

  /** Simulates a failed sync, after which the kernel considers the content written. */
  void lose() {
    lost = true;
  }

  /** Returns every content that the file could have after a power failure. */
  Stream<byte[]> remains() {
    if (!dirty) {
      return Stream.of(content);
    }
    byte[] zeros = new byte[content.length];
    return IntStream.rangeClosed(0, content.length)
        .boxed()
        .flatMap(
            until ->
                Stream.of(Arrays.copyOf(content, until), torn(until, zeros), torn(until, forced)));
  }

  private byte[] torn(int until, byte[] rest) {
    byte[] torn = Arrays.copyOf(rest, Math.max(until, rest.length));
    System.arraycopy(content, 0, torn, 0, until);
    return torn;
  }
}
