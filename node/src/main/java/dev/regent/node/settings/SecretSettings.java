package dev.regent.node.settings;

import dev.regent.node.runtime.KnownSecrets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which keys and values of the configuration may be shown to an operator. A typing mistake
 * can move a secret to another setting or into a key, so the form of the text counts too. All keys
 * may be given with or without the prefix {@code regent}.
 */
public final class SecretSettings {
  private static final String PREFIX = "regent.";

  /** These settings are commands, connection strings or options of other programs. */
  private static final Pattern SECRET_KEY =
      Pattern.compile(
          "(?is)regent|postgres(\\.settings)?|backup(\\.second)?(\\.options.*)?|hooks(?!\\.deadline$).*"
              + "|postgres\\.settings\\..*(_command|conninfo|%s)".formatted(KnownSecrets.NAME));

  /** The parameters of extensions and applications, except for some that hold no secret. */
  private static final Pattern CUSTOM_KEY =
      Pattern.compile(
          "(?is)postgres\\.settings\\.(?!(auto_explain|pg_stat_statements|pg_prewarm|pgaudit)\\.)"
              + ".*[.-].*");

  private static final Pattern SWITCH_OR_NUMBER =
      Pattern.compile("(?i)on|off|true|false|-?\\d{1,6}[a-z]{0,3}");

  /**
   * Matches what assignments, URLs, archive commands and several lines contain. The assignments in
   * {@code log_line_prefix} are harmless, as are those of pg_hba.conf that have no secret.
   */
  private static final Pattern SECRET_FORM =
      Pattern.compile("(?<!\\b(map|clientcert))=(?!%)|://|:[^:]*@(?!%)|%f|\\R|ldap|radius");

  private static final Pattern PLAIN_REPOSITORY =
      Pattern.compile(
          "[a-z]*|([a-z0-9-]+:)?/[^:@=\\n]*|s3://[\\w./-]+([?&](endpoint|region)=[\\w.:\\[\\]-]+)*+"
              + "|sftp://[\\w.-]+@[\\w.:\\[\\]-]+/[\\w./-]*|azure://[a-z0-9]+/[a-z0-9-]+[\\w./-]*(\\?endpoint=[\\w.:\\[\\]-]+)?");

  /** Matches a part of a key that consists of words, such as repo1-s3-key or DateStyle. */
  private static final Pattern WORDS =
      Pattern.compile(
          "%1$s([_-]%1$s){0,9}(\\[\\d+])?"
              .formatted(
                  "([A-Z]?\\p{Ll}{1,15}\\d{0,3}|[A-Z]?[a-z]{3,12}[A-Z][a-z]{3,9}|\\d{1,3})"));

  /** Matches a password in a command, a connection string, a URL or a line of pg_hba.conf. */
  private static final Pattern EMBEDDED =
      Pattern.compile(
          "(?:(?:%1$s=|--[\\w-]*%1$s )|://[^/:@\\s]*:(?=[^/\\s]*@))".formatted(KnownSecrets.NAME)
              + "(?:'([^']*)'|\"([^\"]*)\"|([^\\s@&;]+))");

  private static final Pattern SECRET_NAME = Pattern.compile("(?s).*" + KnownSecrets.NAME);

  /** Matches the absolute paths in a command, which explain its errors and are not secret. */
  private static final Pattern PATH = Pattern.compile("(?<![^\\s'\"=>])/\\S*");

  private SecretSettings() {}

  /** Whether no message, command output or process argument may contain this value. */
  public static boolean mayHoldSecret(String key, String value) {
    String name = key.startsWith(PREFIX) ? key.substring(PREFIX.length()) : key;
    if (name.matches("backup(\\.second)?\\.repository")) {
      return !PLAIN_REPOSITORY.matcher(value).matches();
    }
    return SECRET_KEY.matcher(name).matches()
        || (CUSTOM_KEY.matcher(name).matches() && !SWITCH_OR_NUMBER.matcher(value).matches())
        || SECRET_FORM.matcher(value).find();
  }

  /** Returns the value, or a placeholder if it may hold a secret. */
  public static String shown(String key, String value) {
    return !value.isEmpty() && mayHoldSecret(key, value) ? KnownSecrets.HIDDEN : value;
  }

  /** Returns the key with a placeholder for each part that does not look like a name. */
  public static String shownKey(String key) {
    return Stream.of(key.split("\\.", -1))
        .map(part -> WORDS.matcher(part.replace("\"", "")).matches() ? part : KnownSecrets.HIDDEN)
        .collect(Collectors.joining("."));
  }

  /** Adds the secrets in a value to the {@link KnownSecrets}. */
  public static void remember(String key, String value) {
    if (value.isEmpty() || !mayHoldSecret(key, value)) {
      return;
    }
    if (SECRET_NAME.matcher(key).matches()) {
      KnownSecrets.add(value);
    }
    Matcher embedded = EMBEDDED.matcher(value);
    while (embedded.find()) {
      for (int group = 1; group <= embedded.groupCount(); group++) {
        String secret = embedded.group(group);
        if (secret != null && !secret.startsWith("$")) {
          KnownSecrets.add(secret);
        }
      }
    }
    KnownSecrets.addParts(PATH.matcher(value).replaceAll(""));
  }
}
