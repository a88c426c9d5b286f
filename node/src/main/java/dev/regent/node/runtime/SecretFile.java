package dev.regent.node.runtime;

import dev.regent.protocol.text.PasswordText;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Reads a file that holds one secret, and adds it to the {@link KnownSecrets}. An error names the
 * file, and never quotes it.
 */
public final class SecretFile {
  private SecretFile() {}

  /** Returns the file's only line, which is not empty. Blocks. */
  public static String line(Path file) throws IOException {
    String secret = text(file);
    if (secret.lines().count() != 1) {
      throw notOneLine(file);
    }
    return secret;
  }

  /** Returns the file's text without a byte order mark or surrounding white space. Blocks. */
  public static String text(Path file) throws IOException {
    try {
      String secret = PasswordText.of(Files.readString(file));
      KnownSecrets.add(secret);
      return secret;
    } catch (CharacterCodingException e) {
      throw new IOException(file + " is not UTF-8: save it as UTF-8", e);
    } catch (IOException e) {
      throw new IOException("cannot read the password file " + file, e);
    }
  }

  /** Returns the error for a file that is empty or has several lines. */
  public static IOException notOneLine(Path file) {
    return new IOException(file + " must hold exactly one line, the password or key");
  }
}
