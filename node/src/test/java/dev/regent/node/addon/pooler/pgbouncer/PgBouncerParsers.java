package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.testing.fuzz.Parser;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.List;

/** The parser of the answers of PgBouncer's console, for {@code FuzzTest}. */
public final class PgBouncerParsers {
  private PgBouncerParsers() {}

  public static Parser consoleResult() {
    String table =
        message('R', "\0\0\0\0")
            + message('T', "\0\1name\0" + "\1".repeat(18))
            + message('D', "\0\1\0\0\0\3app")
            + message('Z', "I");
    String error = message('E', "SERROR\0Mno\0\0") + message('Z', "I");
    return Parser.of(
            "console result", Parser.bytes(List.of(table, error)), PgBouncerParsers::isResult)
        .rejectingWith(IOException.class)
        .withInvalid(message('E', "M"), message('E', "M \0\0"), message('D', "\0\1\177\0\0\0"));
  }

  private static boolean isResult(byte[] input) throws IOException {
    try {
      return !Console.readResult(new DataInputStream(new ByteArrayInputStream(input))).isEmpty();
    } catch (Console.RejectedException error) {
      return true;
    }
  }

  private static String message(char type, String content) {
    return type + "\0\0\0" + (char) (Integer.BYTES + content.length()) + content;
  }
}
