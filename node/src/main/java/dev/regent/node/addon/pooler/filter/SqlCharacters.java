package dev.regent.node.addon.pooler.filter;

import dev.regent.node.addon.pooler.filter.Dialect.Encoding;
import java.io.IOException;

/**
 * Reads the characters of a statement in a client encoding. An ASCII character is its code, any
 * other character is one or more numbers above 127, and 0 marks the end.
 */
final class SqlCharacters {
  /** The bytes of a statement. */
  interface Source {
    /** Returns the next byte, or 0 at the end. Is not called again after it has returned 0. */
    int next() throws IOException;
  }

  private final Source source;
  private final Encoding encoding;
  private int bytesRead;
  private int first;
  private int firstOffset;
  private int second;
  private int secondOffset;

  SqlCharacters(Source source, Encoding encoding) throws IOException {
    this.source = source;
    this.encoding = encoding;
    second = read();
    take();
  }

  int peek() {
    return first;
  }

  boolean startsWith(char one, char two) {
    return first == one && second == two;
  }

  /** Returns the number of bytes before the next character. */
  int offset() {
    return firstOffset;
  }

  int take() throws IOException {
    int taken = first;
    first = second;
    firstOffset = secondOffset;
    if (second != 0) {
      secondOffset = bytesRead;
      second = read();
    }
    return taken;
  }

  /** Takes the next character if it is this one, and returns whether it was. */
  boolean accept(int character) throws IOException {
    return first == character && take() != 0;
  }

  private int read() throws IOException {
    int next = source.next();
    bytesRead++;
    if (!encoding.startsPair(next)) {
      return next;
    }
    int last = source.next();
    bytesRead++;
    return last == 0 ? 0 : encoding.decode(next, last);
  }
}
