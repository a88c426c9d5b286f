package dev.regent.node.addon.pooler.filter;

import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits SQL into tokens as PostgreSQL's lexer does, far enough to tell keywords from names,
 * strings and comments. It reads each byte once, and keeps only the beginning of a long token.
 */
final class SqlTokens {
  /** This is enough for the longest identifier, even if it consists of Unicode escapes. */
  private static final int MAX_LENGTH = 512;

  private static final Pattern CODE_POINT = Pattern.compile("\\p{XDigit}{4}|\\+\\p{XDigit}{6}");
  private static final long HASH_PRIME = 0x100000001B3L;

  enum Kind {
    /** A keyword or an identifier without quotes, in lower case. */
    WORD,
    /** A quoted identifier, which is never a keyword. */
    QUOTED,
    /** A string constant. A backslash escape is left as it was written. */
    STRING,
    /** A sequence of digits, or any other single character. */
    SYMBOL,
    END
  }

  /**
   * A token without its quotes.
   *
   * @param offset the number of bytes before the token
   */
  record Token(Kind kind, String text, int offset) {
    /** Whether the token is this keyword or symbol. */
    boolean is(String keywordOrSymbol) {
      return (kind == Kind.WORD || kind == Kind.SYMBOL) && text.equals(keywordOrSymbol);
    }

    boolean isName() {
      return kind == Kind.WORD || kind == Kind.QUOTED;
    }

    /** Returns the token's text if it can be a keyword, or else an empty string. */
    String keyword() {
      return kind == Kind.WORD ? text : "";
    }

    /** Returns the text, unless it has an escape that is not decoded. */
    Optional<String> value() {
      return Optional.of(text).filter(it -> it.indexOf('\\') < 0);
    }
  }

  private final SqlCharacters in;
  private final boolean hasStandardStrings;
  private final StringBuilder text = new StringBuilder();
  private boolean isUnterminated;
  private Token ahead;

  /** Whether {@link #ahead} begins with {@code U&}. */
  private boolean hasUnicodeEscapes;

  SqlTokens(SqlCharacters.Source source, Dialect dialect) throws IOException {
    in = new SqlCharacters(source, dialect.encoding());
    hasStandardStrings = dialect.hasStandardStrings();
    ahead = scan();
  }

  /** Parses the spellings of a Boolean value that both parameters and the data type accept. */
  static Optional<Boolean> parseBoolean(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "true", "t", "on", "yes", "y", "1" -> Optional.of(true);
      case "false", "f", "off", "no", "n", "0" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /** Whether the text has ended inside quotes or a comment, which is a syntax error. */
  boolean isUnterminated() {
    return isUnterminated;
  }

  Token next() throws IOException {
    Token token = ahead;
    boolean isEscaped = hasUnicodeEscapes;
    ahead = scan();
    if (!isEscaped) {
      return token;
    }
    String escape = "\\";
    if (ahead.is("uescape")) {
      escape = scan().text();
      ahead = scan();
    }
    return escape.length() == 1
        ? new Token(token.kind(), unescape(token.text(), escape.charAt(0)), token.offset())
        : token;
  }

  private static String unescape(String escaped, char escape) {
    StringBuilder plain = new StringBuilder();
    Matcher code = CODE_POINT.matcher(escaped);
    for (int i = 0; i < escaped.length(); ) {
      char next = escaped.charAt(i++);
      if (next == escape && code.region(i, escaped.length()).lookingAt()) {
        plain.append((char) Math.min(Integer.parseInt(code.group(), 16), Character.MAX_VALUE));
        i = code.end();
      } else {
        plain.append(next);
        i += next == escape ? 1 : 0; // A doubled escape character stands for itself.
      }
    }
    return plain.toString();
  }

  private Token scan() throws IOException {
    skipSpace();
    while (in.startsWith('/', '*')) {
      skipBlockComment();
      skipSpace();
    }
    text.setLength(0);
    hasUnicodeEscapes = false;
    int offset = in.offset();
    Kind kind = read(in.take());
    return new Token(kind, text.toString(), offset);
  }

  private Kind read(int first) throws IOException {
    if (first == 0) {
      return Kind.END;
    } else if (first == '\'' || first == '"') {
      return readQuoted(first, first == '\'' && !hasStandardStrings);
    } else if (lower(first) == 'e' && in.accept('\'')) {
      return readQuoted('\'', true);
    } else if ((lower(first) == 'b' || lower(first) == 'x') && in.accept('\'')) {
      append(first);
      return readQuoted('\'', false);
    } else if (lower(first) == 'u' && (in.startsWith('&', '\'') || in.startsWith('&', '"'))) {
      in.take();
      hasUnicodeEscapes = true;
      return readQuoted(in.take(), false);
    } else if (first == '$' && !isDigit(in.peek())) {
      return readDollarQuoted();
    }
    append(lower(first));
    boolean isWord = isLetter(first);
    while (isWord
        ? isLetter(in.peek()) || isDigit(in.peek()) || in.peek() == '$'
        : isDigit(first) && isDigit(in.peek())) {
      append(lower(in.take()));
    }
    return isWord ? Kind.WORD : Kind.SYMBOL;
  }

  /** Skips white space and {@code --} comments, and returns whether they include a line break. */
  private boolean skipSpace() throws IOException {
    boolean hasLineBreak = false;
    boolean isComment = false;
    while (in.peek() != 0 && (isComment || in.peek() <= ' ' || in.startsWith('-', '-'))) {
      int next = in.take();
      boolean isLineBreak = next == '\n' || next == '\r';
      hasLineBreak |= isLineBreak;
      isComment = !isLineBreak && (isComment || next == '-');
    }
    return hasLineBreak;
  }

  private void skipBlockComment() throws IOException {
    int depth = 0;
    do {
      if (in.startsWith('/', '*') || in.startsWith('*', '/')) {
        depth += in.take() == '/' ? 1 : -1;
      }
      in.take();
    } while (depth > 0 && recordAndCheckMore());
  }

  /** A string continues if the next line begins with a quote, and keeps its kind of escapes. */
  private Kind readQuoted(int quote, boolean hasEscapes) throws IOException {
    while (recordAndCheckMore()) {
      int next = in.take();
      if (next != quote || in.accept(quote)) {
        append(next);
        if (hasEscapes && next == '\\') {
          append(in.take());
        }
      } else if (quote == '"' || !skipSpace() || !in.accept(quote)) {
        break;
      }
    }
    return quote == '"' ? Kind.QUOTED : Kind.STRING;
  }

  private Kind readDollarQuoted() throws IOException {
    long tag = readTag();
    if (!in.accept('$')) {
      return Kind.SYMBOL; // PostgreSQL reports a syntax error.
    }
    text.setLength(0);
    while (recordAndCheckMore()) {
      int length = text.length();
      int next = in.take();
      append(next);
      if (next == '$' && readTag() == tag && in.accept('$')) {
        text.setLength(length);
        break;
      }
    }
    return Kind.STRING;
  }

  /** Returns a hash of the tag of a dollar quote, because a tag can have any length. */
  private long readTag() throws IOException {
    long hash = 0;
    while (isLetter(in.peek()) || isDigit(in.peek())) {
      hash = (hash ^ in.peek()) * HASH_PRIME;
      append(in.take());
    }
    return hash;
  }

  /** Whether the text goes on, at a place where it must. */
  private boolean recordAndCheckMore() {
    isUnterminated = in.peek() == 0;
    return !isUnterminated;
  }

  private void append(int next) {
    if (text.length() < MAX_LENGTH) {
      text.append((char) next);
    }
  }

  private static int lower(int next) {
    return next >= 'A' && next <= 'Z' ? next - 'A' + 'a' : next;
  }

  private static boolean isLetter(int next) {
    return (lower(next) >= 'a' && lower(next) <= 'z') || next == '_' || next > 127;
  }

  private static boolean isDigit(int next) {
    return next >= '0' && next <= '9';
  }
}
