package dev.regent.playground;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Makes texts that match the patterns with which the node reads log lines and process titles. */
final class MatchedTexts {
  private static final Pattern READS_TEXT =
      Pattern.compile(
          "LogLine|ProcessFailure|Titled|hasTitle|Processes\\.title|ProcessTitles|class SessionErrors");
  private static final Pattern CONSTANT =
      Pattern.compile("(?s)static final (?:Pattern|String|List<String>) \\w+ =(.*?);\\n");
  private static final Pattern LITERAL =
      Pattern.compile("(?s)\"\"\"\\n(.*?)\"\"\"|\"((?:[^\"\\\\\\n]|\\\\.)*+)\"");
  private static final Pattern QUANTIFIER = Pattern.compile("(?:[*+?]|\\{(\\d+),?\\d*})[+?]?");

  private final String regex;
  private final Random random;
  private final List<String> names;
  private int at;

  private MatchedTexts(String regex, Random random, List<String> names) {
    this.regex = regex;
    this.random = random;
    this.names = names;
  }

  /** Returns the string constants of the classes that read such text, from their sources. */
  static List<String> patterns() throws IOException {
    List<String> patterns = new ArrayList<>();
    for (String root : List.of("../node/src/main/java", "../core/src/main/java")) {
      try (Stream<Path> files = Files.walk(Path.of(root))) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          String source = Files.readString(file);
          if (READS_TEXT.matcher(source).find()) {
            CONSTANT
                .matcher(source)
                .results()
                .flatMap(
                    constant ->
                        LITERAL.matcher(constant.group(1).replaceAll("\"\\s+\\+ \"", "")).results())
                .map(it -> it.group(1) == null ? it.group(2) : it.group(1).stripIndent())
                .forEach(it -> patterns.add(it.translateEscapes()));
          }
        }
      }
    }
    return patterns;
  }

  /** Draws a text that matches, and uses one of the names wherever the pattern allows any. */
  static String draw(String regex, Random random, List<String> names) {
    return new MatchedTexts(regex, random, names).alternatives();
  }

  private String alternatives() {
    List<StringBuilder> all = new ArrayList<>(List.of(new StringBuilder()));
    while (at < regex.length() && regex.charAt(at) != ')') {
      if (regex.charAt(at) == '|') {
        at++;
        all.add(new StringBuilder());
      } else {
        all.getLast().append(repeated(atom()));
      }
    }
    return all.get(random.nextInt(all.size())).toString();
  }

  private String repeated(String atom) {
    Matcher quantifier = QUANTIFIER.matcher(regex).region(at, regex.length());
    if (!quantifier.lookingAt()) {
      return atom;
    }
    at = quantifier.end();
    return quantifier.group(1) != null
        ? atom.repeat(Math.max(1, Integer.parseInt(quantifier.group(1))))
        : quantifier.group().startsWith("+") || random.nextBoolean() ? atom : "";
  }

  private String atom() {
    char first = regex.charAt(at++);
    if (first == '(') {
      boolean isLookahead = regex.startsWith("?!", at);
      Matcher kind =
          Pattern.compile("\\?(<\\w+>|[a-z]*:|!|[a-z]+)").matcher(regex).region(at, regex.length());
      at = kind.lookingAt() ? kind.end() : at;
      String inner = alternatives();
      at = Math.min(at + 1, regex.length());
      return isLookahead ? "" : inner;
    } else if (first == '[') {
      int from = at;
      at = Math.max(at, regex.indexOf(']', at) + 1);
      String set = regex.substring(from, at);
      return set.contains("a-z") ? "a" : set.startsWith("/") ? "/" : "0";
    } else if (first == '\\' && at < regex.length()) {
      char escaped = regex.charAt(at++);
      at = escaped == 'p' ? Math.max(at, regex.indexOf('}', at) + 1) : at;
      return "dpSw".indexOf(escaped) >= 0
          ? "0"
          : escaped == 'b' ? "" : escaped == 's' ? " " : String.valueOf(escaped);
    } else if (first == '.' || (first == '%' && regex.startsWith("s", at))) {
      at += first == '%' ? 1 : 0;
      return names.get(random.nextInt(names.size()));
    }
    return first == '^' || first == '$' ? "" : String.valueOf(first);
  }
}
