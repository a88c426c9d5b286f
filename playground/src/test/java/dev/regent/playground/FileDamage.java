package dev.regent.playground;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** A file that was deleted, truncated, zeroed or given another mode. */
final class FileDamage {
  private static final int BLOCK = 8192;

  final Path path;
  private final PosixFileAttributes attributes;
  private final byte[] intact;
  private String action = "deleted";
  private Optional<ByteBuffer> damaged = Optional.empty();

  private FileDamage(Path path) throws IOException {
    this.path = path;
    this.attributes = Files.readAttributes(path, PosixFileAttributes.class);
    this.intact = attributes.isRegularFile() ? Files.readAllBytes(path) : new byte[0];
  }

  /**
   * Damages the file. A change of the mode may hit its directory instead, if {@code home} has it.
   */
  static FileDamage inflict(Path file, Path home, Random random) throws IOException {
    int kind = random.nextInt(4);
    boolean inPart = random.nextBoolean();
    boolean ofFolder = kind == 3 && random.nextInt(3) == 0 && file.startsWith(home);
    FileDamage damage = new FileDamage(ofFolder ? file.resolveSibling("") : file);
    if (kind == 3) {
      damage.changeMode(List.of("---------", "r-x------", "rwxrwxrwx").get(random.nextInt(3)));
    } else if (kind == 0 || damage.intact.length == 0) {
      Files.delete(file);
    } else if (kind == 1) {
      damage.truncate(inPart ? damage.intact.length / 2 : 0);
    } else {
      damage.zero(
          inPart ? (int) (random.nextDouble() * damage.intact.length) / BLOCK * BLOCK : 0,
          inPart ? BLOCK / 2 : Integer.MAX_VALUE);
    }
    return damage;
  }

  private void changeMode(String mode) throws IOException {
    action = "mode " + mode;
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  private void truncate(int length) throws IOException {
    action = "truncated to " + length;
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.setLength(length);
    }
    damaged = content();
  }

  private void zero(int start, int most) throws IOException {
    int length = Math.min(most, intact.length - start);
    action = "zeroed %d at %d".formatted(length, start);
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(start);
      file.write(new byte[length]);
    }
    damaged = content();
  }

  private Optional<ByteBuffer> content() throws IOException {
    return Files.isRegularFile(path)
        ? Optional.of(ByteBuffer.wrap(Files.readAllBytes(path)))
        : Optional.empty();
  }

  boolean isOfMode() {
    return action.startsWith("mode");
  }

  /** Restores the file, unless it has been written since. Returns whether it has restored it. */
  boolean undo() throws IOException {
    if (!isOfMode()) {
      if (!attributes.isRegularFile() || !content().equals(damaged)) {
        return false;
      }
      Files.write(path, intact);
      Files.setOwner(path, attributes.owner());
    }
    if (Files.exists(path)) {
      Files.setPosixFilePermissions(path, attributes.permissions());
    }
    return true;
  }

  @Override
  public String toString() {
    return path + " " + action;
  }
}
