package dev.regent.node.addon.pooler.filter;

import java.util.Locale;

/**
 * The settings that determine how PostgreSQL splits SQL into tokens.
 *
 * @param hasStandardStrings the value of {@code standard_conforming_strings}
 */
record Dialect(boolean hasStandardStrings, Encoding encoding) {
  static final Dialect DEFAULT = new Dialect(true, Encoding.ASCII_SAFE);

  /** The groups of client encodings that differ in which bytes are ASCII characters. */
  enum Encoding {
    /** Every byte below 128 is an ASCII character, as in UTF-8. */
    ASCII_SAFE,
    /**
     * A byte above 127 and the next byte belong together. A four-byte character of GB18030 consists
     * of two such pairs.
     */
    DOUBLE_BYTE,
    /** Like {@link #DOUBLE_BYTE}, except that half-width katakana have one byte. */
    SJIS,
    /** Like {@link #SJIS}, except that the conversion to UTF-8 turns two pairs into ASCII. */
    SJIS_2004_TO_UTF8;

    /** Returns the group of a client encoding, by any name that PostgreSQL accepts for it. */
    static Encoding of(String client, String server) {
      return switch (client.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]|dows", "")) {
        case "big5", "gbk", "gb18030", "johab", "uhc", "win936", "win949", "win950" -> DOUBLE_BYTE;
        case "sjis", "shiftjis", "mskanji", "win932" -> SJIS;
        case "shiftjis2004" -> server.equals("UTF8") ? SJIS_2004_TO_UTF8 : SJIS;
        default -> ASCII_SAFE;
      };
    }

    boolean startsPair(int first) {
      return this != ASCII_SAFE
          && first > 127
          && (this == DOUBLE_BYTE || first < 0xA1 || first > 0xDF);
    }

    /** Returns the ASCII character that a pair stands for, or else a number above 127. */
    int decode(int first, int second) {
      int pair = first << 8 | second;
      if (this == SJIS_2004_TO_UTF8 && (pair == 0x815F || pair == 0x81B0)) {
        return pair == 0x815F ? '\\' : '~';
      }
      return pair;
    }
  }
}
