package dev.regent.node.settings.syntax;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads the value of a PostgreSQL parameter as an operator writes it: plainly, as in {@code
 * postgresql.conf}, or as in {@code ALTER SYSTEM}. If a text is valid in both of PostgreSQL's
 * notations, that of {@code postgresql.conf} applies. The rules follow PostgreSQL's {@code
 * guc-file.l} and {@code flatten_set_variable_args}.
 */
public final class ParameterNotation {
  /** The parameters with PostgreSQL's flag {@code GUC_LIST_QUOTE}, whose elements are names. */
  private static final Pattern NAME_LISTS =
      Pattern.compile("search_path|temp_tablespaces|unix_socket_directories|\\w+_libraries");

  /** The other parameters with the flag {@code GUC_LIST_INPUT}. */
  private static final Pattern WORD_LISTS =
      Pattern.compile(
          "createrole_self_grant|datestyle|debug_io_direct|listen_addresses|pgaudit\\.log"
              + "|log_(connections|destination|min_messages)|restrict_nonsystem_relation_kind"
              + "|synchronized_standby_slots|synchronous_standby_names|wal_consistency_checking");

  private static final String NAME = "\"(?:[^\"]|\"\")++\"";
  private static final String NUMBER = "-?(?:0|[1-9]\\d*+)(?:\\.\\d++)?";
  private static final String WORD = "(?!(?i:default)\\b)[A-Za-z_\\P{ASCII}][\\w$\\P{ASCII}]*+";
  private static final Pattern ELEMENT =
      Pattern.compile(String.join("|", "'(?:[^']|'')*+'", NAME, NUMBER, WORD));

  private static final Pattern IN_FILE =
      Pattern.compile("\\s*(%s)\\s*(?:#.*)?".formatted(SingleQuotes.VALUE));
  private static final Pattern IN_SQL =
      Pattern.compile(
          "\\s*((?:%1$s)(?:\\s*,\\s*(?:%1$s))*+)[\\s;]*+(?:--.*)?".formatted(ELEMENT.pattern()));
  private static final Pattern ESCAPE = Pattern.compile("(?s)''|\\\\([0-7]{1,3}|.)");

  /** A number or a Boolean with a comment. Any other text before a # may be part of a string. */
  private static final Pattern COMMENTED =
      Pattern.compile("\\s*([+-]?\\d[\\w.]*+|(?i:on|off|true|false))\\s*#.*");

  /** Unquoted words, followed by a semicolon or a comment that may also be part of the value. */
  private static final Pattern TERMINATED =
      Pattern.compile(
          "[\\w$\"./:+\\P{ASCII}-]++(?:\\s*,[^;#]*?)?(?:\\s*;[\\s;]*+(?:--.*)?|(?:\\s*#|\\s+(?:--|/\\*)).*)");

  /** The start of a string in any of SQL's notations. */
  private static final Pattern STRING = Pattern.compile("(?i)(?:[en]|u&)?'|u&\"|\\$\\w*\\$");

  /** A list of names or words that has neither brackets nor characters of another notation. */
  private static final Pattern PLAIN_NAMES =
      Pattern.compile("(?:%s|(?!--|/\\*)[^\"'#;=()\\[\\]{}])*+".formatted(NAME));

  private ParameterNotation() {}

  /**
   * Returns the value that PostgreSQL would store for this text.
   *
   * @param name the parameter's name in lower case
   * @throws IllegalArgumentException with the correct form. The message never quotes the text,
   *     which may be a secret
   */
  public static String read(String name, String text) {
    Matcher commented = COMMENTED.matcher(text);
    if (commented.matches()) {
      return commented.group(1);
    }
    Matcher file = IN_FILE.matcher(text);
    if (file.matches()) {
      return unescaped(file.group(1));
    }
    Matcher sql = IN_SQL.matcher(text);
    if (sql.matches()) {
      List<String> elements =
          ELEMENT.matcher(sql.group(1)).results().map(MatchResult::group).toList();
      // Double quotes are part of the value of a list of names.
      String quotes = NAME_LISTS.matcher(name).matches() ? "'" : "'\"";
      if (elements.stream().anyMatch(it -> quotes.indexOf(it.charAt(0)) >= 0)) {
        return flattened(name, elements);
      }
    }
    checkPlain(name, text.strip());
    return text;
  }

  /**
   * Whether a text has single quotes of one of PostgreSQL's notations, and {@link
   * SingleQuotes#removed} does not yield the value that it has in that notation.
   */
  public static boolean isMisread(String name, String text) {
    try {
      return text.contains("'") && !read(name, text).equals(SingleQuotes.removed(text));
    } catch (IllegalArgumentException e) {
      return isList(name); // In other values, the quotes may be intended.
    }
  }

  private static boolean isList(String name) {
    return NAME_LISTS.matcher(name).matches() || WORD_LISTS.matcher(name).matches();
  }

  private static void checkPlain(String name, String text) {
    if (text.equalsIgnoreCase("default") && !name.equals("timezone_abbreviations")) {
      throw new IllegalArgumentException(
          "to return to the default, run regent config unset %s. To set the word itself, write \"'default'\""
              .formatted(name));
    }
    if (TERMINATED.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "the value ends with a semicolon or a comment: remove it, or keep it as part of the value"
              + " with both kinds of quotes, as in \"'a # b'\"");
    }
    if (isList(name) && !PLAIN_NAMES.matcher(text).matches()) {
      throw new IllegalArgumentException(
          "a list of names is expected, such as \"a, b\" or \"'a', 'b'\"");
    }
    if (STRING.matcher(text).lookingAt()) {
      throw new IllegalArgumentException(
          "the value's quotes are not valid here: write it as in postgresql.conf, in one pair of"
              + " single quotes and with each quote inside doubled, as in \"'it''s'\"");
    }
  }

  /** Removes the quotes and escapes. An octal escape stands for a byte and not for a character. */
  private static String unescaped(String quoted) {
    String bytes = new String(quoted.substring(1, quoted.length() - 1).getBytes(UTF_8), ISO_8859_1);
    String value = ESCAPE.matcher(bytes).replaceAll(it -> Matcher.quoteReplacement(escaped(it)));
    try {
      return UTF_8.newDecoder().decode(ISO_8859_1.encode(value)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "an octal escape in the value is not valid UTF-8: write each backslash twice", e);
    }
  }

  private static String escaped(MatchResult escape) {
    String code = escape.group().substring(1);
    if (code.matches("[0-7]+")) {
      return Character.toString(Integer.parseInt(code, 8) & 0xFF);
    }
    return "bfnrt".contains(code) ? escape.group().translateEscapes() : code;
  }

  private static String flattened(String name, List<String> elements) {
    boolean hasNames = NAME_LISTS.matcher(name).matches();
    if (elements.size() > 1 && !isList(name)) {
      throw new IllegalArgumentException(
          name + " takes only one value: write it in one pair of single quotes, as in \"'a, b'\"");
    }
    return elements.stream()
        .map(it -> hasNames && !it.matches(NUMBER) ? asName(unquoted(it)) : unquoted(it))
        .collect(Collectors.joining(", "));
  }

  private static String unquoted(String element) {
    String quote = element.substring(0, 1);
    return "'\"".contains(quote)
        ? element.substring(1, element.length() - 1).replace(quote + quote, quote)
        // PostgreSQL folds only ASCII letters in a multibyte encoding.
        : Pattern.compile("[A-Z]")
            .matcher(element)
            .replaceAll(it -> it.group().toLowerCase(Locale.ROOT));
  }

  /** Unlike in SQL, a keyword needs no quotes in such a list. */
  private static String asName(String name) {
    return name.matches("[a-z_][a-z0-9_]*") ? name : Quoted.identifier(name);
  }
}
