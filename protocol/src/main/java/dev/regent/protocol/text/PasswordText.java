package dev.regent.protocol.text;

/** Parses password files. Editors add a trailing newline, and some add a byte order mark. */
public final class PasswordText {
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  private PasswordText() {}

  /** Returns the password in a file with this content. */
  public static String of(String content) {
    return withoutMark(content).strip();
  }

  /** Returns the content without a byte order mark. */
  public static String withoutMark(String content) {
    return content.replace(BYTE_ORDER_MARK, "");
  }
}
