package dev.regent.node.postgres.roles;

import com.ongres.saslprep.SASLprep;
import com.ongres.stringprep.Profile;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The SCRAM verifier that PostgreSQL stores for a password. A verifier can check a password, but
 * cannot be used to log in.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc5802">RFC 5802</a>
 */
public final class ScramVerifier {
  /** The length up to which a verifier is usable. An ordinary one has 133 characters. */
  public static final int MAX_LENGTH = 512;

  /** Matches a well-formed verifier, as a regular expression of both Java and PostgreSQL. */
  public static final String FORMAT =
      "SCRAM-SHA-256[$]([1-9][0-9]{0,8}):((?:#{4})*(?:#{4}|#{3}=|#{2}==))[$]#{43}=:#{43}="
          .replace("#", "[A-Za-z0-9+/]");

  /** No known input has a SHA-256 hash of zeros, so no password has these keys. */
  private static final String UNMATCHABLE_KEYS = "$%1$s=:%1$s=".formatted("A".repeat(43));

  private static final int ITERATIONS = 4096;

  /** Each role chooses its own count, and a check with this one takes about a second. */
  public static final int MAX_ITERATIONS = 1_000_000;

  private static final Pattern STORED = Pattern.compile(FORMAT);
  private static final Profile SASLPREP = new SASLprep();
  private static final SecureRandom RANDOM = new SecureRandom();

  private ScramVerifier() {}

  /** Whether the text is a SCRAM verifier, which contains no character that SQL must escape. */
  public static boolean isVerifier(String stored) {
    return stored.matches("SCRAM-SHA-256[$:A-Za-z0-9+/=]+");
  }

  /** Whether the verifier is well-formed, and short enough for every program that reads it. */
  public static boolean isUsable(String stored) {
    return stored.length() <= MAX_LENGTH && STORED.matcher(stored).matches();
  }

  /** Returns a verifier with a random salt that no password matches. */
  public static String unmatchable() {
    return "SCRAM-SHA-256$%d:%s%s"
        .formatted(ITERATIONS, Base64.getEncoder().encodeToString(salt()), UNMATCHABLE_KEYS);
  }

  public static boolean isUnmatchable(String stored) {
    return isUsable(stored) && stored.endsWith(UNMATCHABLE_KEYS);
  }

  /** Returns the verifier's SHA-256 hash in hexadecimal, which does not reveal its salt. */
  public static String fingerprint(String stored) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(stored.getBytes(StandardCharsets.UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }

  /** Whether the verifier is usable, and a check against it takes at most about a second. */
  public static boolean isCheap(String stored) {
    Matcher parts = STORED.matcher(stored);
    return stored.length() <= MAX_LENGTH
        && parts.matches()
        && Integer.parseInt(parts.group(1)) <= MAX_ITERATIONS;
  }

  /** Whether the stored verifier is usable, cheap enough to check, and matches this password. */
  public static boolean fits(String stored, String password) {
    Matcher parts = STORED.matcher(stored);
    return isCheap(stored)
        && parts.matches()
        && of(
                password,
                Base64.getDecoder().decode(parts.group(2)),
                Integer.parseInt(parts.group(1)))
            .equals(stored);
  }

  public static String of(String password) {
    return of(password, salt(), ITERATIONS);
  }

  private static byte[] salt() {
    byte[] salt = new byte[16];
    RANDOM.nextBytes(salt);
    return salt;
  }

  static String of(String password, byte[] salt, int iterations) {
    try {
      PBEKeySpec spec = new PBEKeySpec(prepared(password), salt, iterations, 256);
      byte[] salted =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded();
      byte[] storedKey = MessageDigest.getInstance("SHA-256").digest(hmac(salted, "Client Key"));
      byte[] serverKey = hmac(salted, "Server Key");
      Base64.Encoder base64 = Base64.getEncoder();
      return "SCRAM-SHA-256$%d:%s$%s:%s"
          .formatted(
              iterations,
              base64.encodeToString(salt),
              base64.encodeToString(storedKey),
              base64.encodeToString(serverKey));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime has SHA-256", e);
    }
  }

  /** Normalizes a password as clients do. A password that SASLprep rejects is used unchanged. */
  private static char[] prepared(String password) {
    try {
      return SASLPREP.prepareStored(password).toCharArray();
    } catch (IllegalArgumentException e) {
      return password.toCharArray();
    }
  }

  private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    return mac.doFinal(text.getBytes(StandardCharsets.UTF_8));
  }
}
