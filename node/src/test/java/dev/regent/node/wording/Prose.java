package dev.regent.node.wording;

import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the text that people read from a file. The result has the same length as the file, so an
 * offset in it gives the line number. Code is replaced by {@link #CODE}, which no phrase matches.
 * Comment markers and string concatenation are replaced by spaces, so a phrase may span lines.
 */
final class Prose {
  private static final char CODE = '\0';

  /** A comment, a text block, a string literal or a character literal. */
  private static final Pattern JAVA_TOKEN =
      Pattern.compile(
          "//[^\n]*|/\\*.*?\\*/|\"\"\".*?\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.\\w*)'",
          Pattern.DOTALL);

  /** A comment marker at the start of a line, or the joint between two string literals. */
  private static final Pattern JOINT =
      Pattern.compile("(?m)^[ \t]*(?:\\*|//|#)|\"\\s*\\+\\s*\"|'\\s*\\+\\s*'");

  /** Names that must be spelled as they are: inline code, parameter names and link targets. */
  private static final Pattern IDENTIFIER =
      Pattern.compile("\\{@(?:code|link)\\s[^}]*}|@param \\w+|`[^`\\s]+`|\\]\\([^)\\s]*\\)");

  private Prose() {}

  /** Returns the comments and string literals of a Java file, or the text of any other file. */
  static String of(String fileName, String content) {
    boolean java = fileName.endsWith(".java");
    char[] prose = java ? commentsAndLiterals(content) : content.toCharArray();
    replace(JOINT, content, prose, ' ');
    replace(IDENTIFIER, content, prose, CODE);
    return new String(prose);
  }

  private static char[] commentsAndLiterals(String source) {
    char[] prose = source.toCharArray();
    for (int i = 0; i < prose.length; i++) {
      prose[i] = Character.isWhitespace(prose[i]) ? prose[i] : CODE;
    }
    for (Matcher token = JAVA_TOKEN.matcher(source); token.find(); ) {
      source.getChars(token.start(), token.end(), prose, token.start());
    }
    return prose;
  }

  private static void replace(Pattern pattern, String content, char[] prose, char replacement) {
    for (Matcher match = pattern.matcher(content); match.find(); ) {
      Arrays.fill(prose, match.start(), match.end(), replacement);
    }
  }
}
