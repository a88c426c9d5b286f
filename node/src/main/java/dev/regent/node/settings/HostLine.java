package dev.regent.node.settings;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks lines of {@code pg_hba.conf} for TCP connections. PostgreSQL rejects the whole file if one
 * line is invalid.
 *
 * @see <a href="https://www.postgresql.org/docs/17/auth-pg-hba-conf.html">pg_hba.conf</a>
 */
final class HostLine {
  private static final String FIELD = "(?:\"[^\"\n]+\"|[^\\s\"#])++";
  private static final Pattern LINE =
      Pattern.compile(
          ("host(?:ssl|nossl|gssenc|nogssenc)?\\h+%1$s\\h+%1$s\\h+(?<address>%1$s)"
                  + "(?:\\h+(?<mask>[0-9.]+|[0-9a-fA-F:]*:[0-9a-fA-F:]*))?"
                  + "\\h+(?:trust|reject|scram-sha-256|md5|password|gss|ident|pam|ldap|radius|cert|oauth)"
                  + "(?:\\h+[a-z_]+=%1$s)*+\\h*")
              .formatted(FIELD));

  private static final String BYTE = "(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)";
  private static final Pattern IPV4 = Pattern.compile("(?:%1$s\\.){3}%1$s".formatted(BYTE));

  private HostLine() {}

  /** Whether the text is a valid line for TCP connections. */
  static boolean isValid(String line) {
    Matcher matcher = LINE.matcher(line);
    if (!matcher.matches()) {
      return false;
    }
    String address = matcher.group("address");
    String mask = matcher.group("mask");
    if (mask != null) {
      return bits(address) > 0 && bits(address) == bits(mask);
    }
    return address.contains("/") ? isNetwork(address) : bits(address) == 0;
  }

  /** Whether the text is a network, such as {@code 10.0.0.0/8}. */
  static boolean isNetwork(String text) {
    String[] parts = text.split("/", -1);
    return parts.length == 2
        && bits(parts[0]) > 0
        && parts[1].matches("\\d{1,3}")
        && Integer.parseInt(parts[1]) <= bits(parts[0]);
  }

  /** The length of an address in bits; 0 if the text is not an address. */
  private static int bits(String address) {
    if (address.contains(":") && address.matches("[0-9a-fA-F:.]+")) {
      try {
        // A numeric address causes no DNS lookup.
        return InetAddress.getByName(address).getAddress().length * 8;
      } catch (UnknownHostException e) {
        return 0;
      }
    }
    return IPV4.matcher(address).matches() ? 32 : 0;
  }
}
