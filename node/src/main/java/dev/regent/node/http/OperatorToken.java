package dev.regent.node.http;

import dev.regent.node.disk.Durable;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.runtime.SecretFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bearer token that authenticates an operator. It is stored in a file that by default only the
 * node's user and root can read.
 */
public record OperatorToken(String word) {
  private static final Logger LOG = LoggerFactory.getLogger(OperatorToken.class);
  private static final String BEARER = "Bearer ";
  private static final int BYTES = 16;
  private static final int MAX_BYTES = 4096;

  public static OperatorToken random() {
    byte[] random = new byte[BYTES];
    new SecureRandom().nextBytes(random);
    return new OperatorToken(HexFormat.of().formatHex(random));
  }

  /**
   * Reads the token from the file, and creates the file if it does not exist. Blocks.
   *
   * @throws IOException if the file can be neither read nor written
   */
  public static OperatorToken in(Path file) throws IOException {
    if (Files.notExists(file)) {
      Files.createDirectories(file.toAbsolutePath().getParent());
      Durable.write(file, random().word);
    }
    return read(file);
  }

  /**
   * Like {@link #in}, but lets the node keep serving if the file is unusable, as on a full disk.
   */
  public static OperatorToken inOrRandom(Path file) {
    try {
      return in(file);
    } catch (IOException e) {
      LOG.error(
          "cannot use the token file, so regent commands that change the cluster"
              + " will fail on this member: {}",
          Failures.describe(e));
      return random();
    }
  }

  /**
   * Reads the token from the file. Blocks.
   *
   * @throws IOException if the file is missing, empty or not readable by this user
   */
  public static OperatorToken read(Path file) throws IOException {
    Path real = file.toRealPath();
    // Reject a symbolic link whose target has a different owner. Otherwise the node's user could
    // replace the token file with a link to a file that only root can read. A command run by root
    // would then send that file's contents as the token.
    if (!Files.getOwner(real).equals(Files.getOwner(file, LinkOption.NOFOLLOW_LINKS))) {
      throw new IOException(file + " is a link to another user's file");
    }
    String word;
    try (InputStream in = Files.newInputStream(real, LinkOption.NOFOLLOW_LINKS)) {
      word = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8).strip();
    }
    if (word.isEmpty()) {
      throw new IOException(file + " is empty");
    }
    KnownSecrets.add(word);
    if (word.lines().count() > 1) {
      throw SecretFile.notOneLine(file);
    }
    return new OperatorToken(word);
  }

  /** Returns the value of the {@code Authorization} header. */
  public String header() {
    return BEARER + word;
  }

  /** Whether the header carries this token. The comparison takes constant time. */
  boolean isIn(String header) {
    return MessageDigest.isEqual(
        header().getBytes(StandardCharsets.UTF_8), header.getBytes(StandardCharsets.UTF_8));
  }

  /** Omits the token, because this text may be logged. */
  @Override
  public String toString() {
    return "operator's token";
  }
}
