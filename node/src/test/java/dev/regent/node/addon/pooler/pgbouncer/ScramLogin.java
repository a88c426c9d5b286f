package dev.regent.node.addon.pooler.pgbouncer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A SCRAM client that, unlike libpq and pgjdbc, also sends an empty password. */
final class ScramLogin {
  private static final String CLIENT_FIRST = "n=,r=0123456789abcdef";
  private static final int MAX_ITERATIONS = 100_000;

  private ScramLogin() {}

  /** Whether the server on this loopback port completes the login. */
  static boolean succeeds(int port, String database, String role, String password)
      throws IOException, GeneralSecurityException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(60_000);
      DataInputStream in = new DataInputStream(socket.getInputStream());
      String user = new String(role.getBytes(UTF_8), ISO_8859_1);
      // Older versions of pgjdbc send extra_float_digits, so the pooler must accept it.
      send(
          socket,
          "",
          "\0\3\0\0user\0%s\0database\0%s\0extra_float_digits\0%d\0\0"
              .formatted(user, database, 3));
      while (true) {
        int type = in.readUnsignedByte();
        String content = new String(in.readNBytes(in.readInt() - 4), ISO_8859_1);
        if (type == 'Z' || type == 'E') {
          return type == 'Z';
        } else if (type == 'R' && content.charAt(3) == 10) {
          String first = "n,," + CLIENT_FIRST;
          send(socket, "p", "SCRAM-SHA-256\0\0\0\0" + (char) first.length() + first);
        } else if (type == 'R' && content.charAt(3) == 11) {
          send(socket, "p", clientFinal(content.substring(4), password));
        }
      }
    } catch (EOFException e) {
      return false;
    }
  }

  private static String clientFinal(String serverFirst, String password)
      throws GeneralSecurityException {
    String[] fields = serverFirst.split(",", -1);
    byte[] salt = Base64.getDecoder().decode(fields[1].substring(2));
    long iterations = Math.min(MAX_ITERATIONS, Long.parseLong(fields[2].substring(2)));
    // HMAC pads its key with zeros, and Java rejects an empty key.
    Mac mac = mac(password.isEmpty() ? new byte[1] : password.getBytes(UTF_8));
    byte[] round = mac.doFinal(ByteBuffer.allocate(salt.length + 4).put(salt).putInt(1).array());
    byte[] salted = round;
    for (int i = 1; i < iterations; i++) {
      round = mac.doFinal(round);
      salted = xor(salted, round);
    }
    byte[] clientKey = mac(salted).doFinal("Client Key".getBytes(UTF_8));
    String withoutProof = "c=biws," + fields[0];
    byte[] signature =
        mac(MessageDigest.getInstance("SHA-256").digest(clientKey))
            .doFinal(String.join(",", CLIENT_FIRST, serverFirst, withoutProof).getBytes(UTF_8));
    return withoutProof + ",p=" + Base64.getEncoder().encodeToString(xor(clientKey, signature));
  }

  private static Mac mac(byte[] key) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    return mac;
  }

  private static byte[] xor(byte[] one, byte[] other) {
    byte[] result = one.clone();
    for (int i = 0; i < result.length; i++) {
      result[i] ^= other[i];
    }
    return result;
  }

  private static void send(Socket socket, String type, String content) throws IOException {
    socket
        .getOutputStream()
        .write(
            ByteBuffer.allocate(type.length() + 4 + content.length())
                .put(type.getBytes(ISO_8859_1))
                .putInt(4 + content.length())
                .put(content.getBytes(ISO_8859_1))
                .array());
  }
}
