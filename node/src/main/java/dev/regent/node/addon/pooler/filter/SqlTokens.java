package dev.regent.node.addon.pooler.filter;

import java.io.IOException;

/**
 * Splits SQL into tokens as PostgreSQL's lexer does, far enough to tell keywords from strings and
 * comments. It assumes {@code standard_conforming_strings = on}, and keeps only the beginning of a
 * long token.
 */
final class SqlTokens {
  /**
   * The maximum length of an identifier. The tags of dollar quotes are also compared only up to
   * this length.
   */
  private static final int MAX_LENGTH = 63;

  enum Kind {
    /** A keyword or an identifier, in lower case and without quotes. */
    WORD,
    /** A string constant, in lower case and without quotes. */
    STRING,
    /** Any other single character. */
    SYMBOL,
    END
  }

  /** The bytes of a statement. */
  interface Source {
    /** Returns the next byte, or 0 at the end. Is not called again after it has returned 0. */
    int next() throws IOException;
  }

  private final Source source;
  private final StringBuilder text = new StringBuilder();
  private Kind kind = Kind.END;

  /** The first byte after the current token. */
  private int ahead;

  SqlTokens(Source source) throws IOException {
    this.source = source;
    ahead = source.next();
    advance();
  }

  Kind kind() {
    return kind;
  }

  String text() {
    return text.toString();
  }

  /** Whether the current token is this word or symbol. */
  boolean is(String wordOrSymbol) {
    return kind != Kind.STRING && wordOrSymbol.contentEquals(text);
  }

  /** Advances if the current token is this word or symbol, and returns whether it was. */
  boolean accept(String wordOrSymbol) throws IOException {
    boolean matches = is(wordOrSymbol);
    if (matches) {
      advance();
    }
    return matches;
  }

  void advance() throws IOException {
    text.setLength(0);
    int first = takeAfterSpaceAndComments();
    if (first == 0) {
      kind = Kind.END;
    } else if (first == '\'' || first == '"') {
      kind = first == '"' ? Kind.WORD : Kind.STRING;
      readQuoted(first, false);
    } else if ((first == 'e' || first == 'E') && ahead == '\'') {
      kind = Kind.STRING;
      readQuoted(take(), true);
    } else if (isLetter(first)) {
      kind = Kind.WORD;
      append(first);
      while (isLetter(ahead) || isDigit(ahead) || ahead == '$') {
        append(take());
      }
    } else if (first == '$' && !isDigit(ahead)) {
      kind = Kind.STRING;
      readDollarQuoted();
    } else {
      kind = Kind.SYMBOL;
      append(first);
    }
  }

  private int takeAfterSpaceAndComments() throws IOException {
    while (true) {
      int first = take();
      if (first == '-' && ahead == '-') {
        while (ahead != 0 && ahead != '\n' && ahead != '\r') {
          take();
        }
      } else if (first == '/' && ahead == '*') {
        take();
        skipBlockComment();
      } else if (first == 0 || first > ' ') {
        return first;
      }
    }
  }

  private void skipBlockComment() throws IOException {
    for (int depth = 1; depth > 0 && ahead != 0; ) {
      int next = take();
      if ((next == '*' && ahead == '/') || (next == '/' && ahead == '*')) {
        depth += take() == '*' ? 1 : -1;
      }
    }
  }

  private void readQuoted(int quote, boolean hasEscapes) throws IOException {
    while (ahead != 0) {
      int next = take();
      if (next == quote && ahead != quote) {
        return;
      }
      append(next == quote || (hasEscapes && next == '\\') ? take() : next);
    }
  }

  private void readDollarQuoted() throws IOException {
    String tag = readTag();
    if (ahead != '$') {
      return; // PostgreSQL reports a syntax error.
    }
    take();
    while (ahead != 0) {
      if (take() == '$' && readTag().equals(tag) && ahead == '$') {
        take();
        return;
      }
    }
  }

  private String readTag() throws IOException {
    StringBuilder tag = new StringBuilder();
    while (isLetter(ahead) || isDigit(ahead)) {
      int next = take();
      if (tag.length() < MAX_LENGTH) {
        tag.append((char) next);
      }
    }
    return tag.toString();
  }

  private int take() throws IOException {
    int taken = ahead;
    if (taken != 0) {
      ahead = source.next();
    }
    return taken;
  }

  private void append(int next) {
    if (text.length() < MAX_LENGTH) {
      text.append(Character.toLowerCase((char) next));
    }
  }

  private static boolean isLetter(int next) {
    return (next >= 'a' && next <= 'z')
        || (next >= 'A' && next <= 'Z')
        || next == '_'
        || next > 127;
  }

  private static boolean isDigit(int next) {
    return next >= '0' && next <= '9';
  }
}
