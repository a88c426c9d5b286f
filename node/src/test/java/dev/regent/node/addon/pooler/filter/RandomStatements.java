package dev.regent.node.addon.pooler.filter;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates mostly valid SQL in unusual spellings, without knowing which statements need a session.
 * Each character of a result is one byte. No statement undoes the effect of another.
 */
final class RandomStatements {
  /**
   * Characters of each encoding. Where the encoding allows it, they end in a backslash, a bracket
   * or a letter. The last one of SHIFT_JIS_2004 is converted to a backslash.
   */
  private static final Map<String, List<String>> CHARACTERS =
      new TreeMap<>(
          Map.of(
              "UTF8", List.of("\303\251", "\350\241\250"),
              "LATIN1", List.of("\351", "\225"),
              "EUC_JP", List.of("\311\275", "\216\261"),
              "SJIS", List.of("\225\\", "\261", "\203[", "\203e", "\340\\"),
              "SHIFT_JIS_2004", List.of("\225\\", "\337", "\203]", "\201_"),
              "BIG5", List.of("\245\\", "\263\\", "\244[", "\244E"),
              "GBK", List.of("\201\\", "\325\\", "\201]"),
              "GB18030", List.of("\201\\", "\2010\2010", "\201["),
              "UHC", List.of("\201e", "\260\241"),
              "JOHAB", List.of("\210\241", "\331\241")));

  final String encoding;
  final boolean hasStandardStrings;
  private final Random random;

  RandomStatements(long seed) {
    random = new Random(new Random(seed).nextLong());
    encoding = pick(CHARACTERS.keySet().toArray(String[]::new));
    hasStandardStrings = random.nextBoolean();
  }

  /** Returns several statements, of which at most the last one may need a session. */
  String message() {
    return repeat(3, () -> harmless() + ";" + space()) + statement();
  }

  String statement() {
    return switch (random.nextInt(8)) {
      case 0 -> set();
      case 1 -> words("listen", pick("jobs", "\"default\"", "j" + character()));
      case 2 -> words("select", string(), ",", lock());
      case 3, 4, 5 -> words("select", string(), ",", setConfig(), ",", string());
      default -> harmless();
    };
  }

  private String harmless() {
    return switch (random.nextInt(20)) {
      case 0 ->
          words(
              "create or replace",
              pick("function f() returns void", "procedure p()"),
              "language sql begin atomic",
              repeat(3, () -> words("select case when true then 1 end,", call(), ";")),
              "end");
      case 1 -> words("create or replace function g() returns text return", call(), "::text");
      case 2 -> words("create or replace view v as select", call(), "::text as c");
      case 3 -> words("insert into set_config (a, b, f) values (", string(), ", '', false)");
      case 4 -> words("set", name("lock_timeout"), pick("to", "="), "default");
      case 5 -> words("set local", name("search_path"), "to", string());
      default -> words("select", string(), "as", alias(), ",", string());
    };
  }

  private String set() {
    return switch (random.nextInt(5)) {
      case 0 -> words("set", pick("", "session"), name("search_path"), "to", name("default"));
      case 1 -> words("set", name("a"), ".", name("b"), "=", pick(name("default"), "'default'"));
      case 2 -> words("set", name("local"), ".", "b", "=", "1");
      case 3 -> words("set", pick("", "session", "local"), "schema", "'x'");
      default ->
          words("update", name("pg_settings"), "set setting = 'x' where name = 'search_path'");
    };
  }

  private String call() {
    return random.nextBoolean() ? lock() : setConfig();
  }

  private String lock() {
    String name =
        name(pick("pg_advisory_lock", "pg_try_advisory_lock_shared", "pg_advisory_xact_lock"));
    return random.nextInt(5) == 0
        ? words("(1::bigint).", name)
        : words(pick("", name("pg_catalog") + "."), name, "(1)");
  }

  private String setConfig() {
    String parameter = pick("'a.b'", "$$a.b$$", "'a'\n'.b'", "'timezone' || '.b'", "E'a\\056b'");
    return words(name("set_config"), "(", parameter, ",", "'x' ||", string(), ",", bool(2), ")");
  }

  private String bool(int depth) {
    if (depth == 0 || random.nextInt(3) == 0) {
      return pick(
          "true",
          "FALSE",
          "'t'",
          "'f'",
          "' fal '",
          "'tr'",
          "'of'",
          "$$no$$",
          "$x$on$x$",
          "null",
          "E'\\146'",
          "'o'\n'ff'",
          "boolean 'false'",
          "bool 'yes'",
          "0 < 1",
          "1 < 0",
          "0::boolean",
          "1::boolean");
    }
    String inner = words("(", bool(depth - 1), ")");
    return pick(
        inner,
        words("not", inner),
        words("cast(", inner, "as boolean)"),
        words(inner, "::", "bool"),
        words("true and", inner),
        words("false or", inner),
        words("(select", inner, "::bool)"),
        words("(array[true,", inner, "])[2]"),
        words("set_config('a.b', 'x',", inner, ") = 'x'"));
  }

  private String name(String name) {
    String rest = name.substring(1);
    return switch (random.nextInt(7)) {
      case 0, 1 -> '"' + name + '"';
      case 2 -> "U&\"\\%04x%s\"".formatted((int) name.charAt(0), rest);
      case 3 -> words("u&\"!+%06X%s\"".formatted((int) name.charAt(0), rest), "uescape", "'!'");
      case 4 -> name.toUpperCase(Locale.ROOT);
      default -> name;
    };
  }

  private String alias() {
    return pick(
        '"' + ("x" + content()).replace("\"", "\"\"") + '"',
        "x" + character() + pick("", "$$", "$a$"),
        pick("set", "listen", "end", "begin", "set_config"));
  }

  private String string() {
    return switch (random.nextInt(hasStandardStrings ? 6 : 5)) {
      case 0, 1 -> pick("", "", "N") + quoted(!hasStandardStrings);
      case 2, 3 -> pick("e", "E") + quoted(true);
      case 4 -> {
        String tag = pick("", "t", character(), "t".repeat(600));
        yield "$%s$%s$%sx$ %s $%s$".formatted(tag, content() + " ", tag, content(), tag);
      }
      default -> words("U&" + quoted(false), "uescape", "'!'");
    };
  }

  private String quoted(boolean hasEscapes) {
    Supplier<String> piece =
        () -> {
          String next = piece();
          if (next.equals("'")) {
            return hasEscapes ? pick("''", "\\'") : "''";
          }
          boolean isBackslash = next.equals("\\") || next.equals("\201_");
          return hasEscapes && (isBackslash || random.nextInt(9) == 0) ? "\\" + next : next;
        };
    Supplier<String> part = () -> "'" + repeat(5, piece) + "'";
    return part.get() + repeat(2, () -> pick("\n", "\r", " -- it's\n\t", "\n--\n ") + part.get());
  }

  private String content() {
    return repeat(5, this::piece);
  }

  private String piece() {
    return switch (random.nextInt(5)) {
      case 0 -> character();
      case 1, 2 -> pick("'", "\\");
      default ->
          pick(
              "; set a.b = 1",
              "; listen jobs;",
              " pg_advisory_lock(1)",
              "--",
              "/*",
              "*/",
              "\"",
              "$",
              "\n",
              "(",
              ")",
              "; end;");
    };
  }

  private String character() {
    return pick(CHARACTERS.getOrDefault(encoding, List.of()).toArray(String[]::new));
  }

  private String space() {
    return switch (random.nextInt(16)) {
      case 0 -> " --" + content().replace("\n", "") + pick("\n", "\r");
      case 1 -> " /*/ /* " + content().replace("*", "") + " */ ' **/";
      default -> pick(" ", " ", "\n", "\t", "\f");
    };
  }

  private String words(String... words) {
    return Stream.of(words).map(word -> word + space()).collect(Collectors.joining());
  }

  /** Concatenates fewer than {@code limit} results. */
  private String repeat(int limit, Supplier<String> part) {
    return Stream.generate(part).limit(random.nextInt(limit)).collect(Collectors.joining());
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
