package dev.regent.node.settings.syntax;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations and sizes. Accepts HOCON's units and other unambiguous spellings of them. */
public final class Quantities {
  private static final Pattern QUANTITY = Pattern.compile("([\\d.]+)\\h*([a-zA-Z]{2,}|[SHD])");
  private static final String KEY = "value";

  /** The library would compute every digit of a size such as 1e99999999MB, which takes minutes. */
  private static final Pattern HUGE_EXPONENT = Pattern.compile("[eE][+-]?\\p{Nd}{3}");

  /** Maps lower-case spellings to HOCON's. {@code 5M} stays invalid: it could mean months. */
  private static final Map<String, String> SPELLINGS =
      Map.ofEntries(
          Map.entry("msec", "ms"),
          Map.entry("sec", "s"),
          Map.entry("secs", "s"),
          Map.entry("min", "minutes"),
          Map.entry("mins", "minutes"),
          Map.entry("hr", "h"),
          Map.entry("hrs", "h"),
          Map.entry("kb", "kB"),
          Map.entry("mb", "MB"),
          Map.entry("gb", "GB"),
          Map.entry("tb", "TB"),
          Map.entry("kib", "KiB"),
          Map.entry("mib", "MiB"),
          Map.entry("gib", "GiB"),
          Map.entry("tib", "TiB"));

  private Quantities() {}

  /** Throws a {@code ConfigException} if the value is not a duration. */
  public static Duration duration(Config config, String key) {
    try {
      return config.getDuration(key);
    } catch (ConfigException.BadValue e) {
      return respelled(config.getString(key)).getDuration(KEY);
    }
  }

  /** Throws a {@code ConfigException} if the value is not a size. */
  public static long bytes(Config config, String key) {
    if (HUGE_EXPONENT.matcher(config.getString(key)).find()) {
      throw new ConfigException.BadValue(key, "the size is out of range");
    }
    try {
      return config.getBytes(key);
    } catch (ConfigException.BadValue e) {
      return respelled(config.getString(key)).getBytes(KEY);
    }
  }

  private static Config respelled(String text) {
    Matcher quantity = QUANTITY.matcher(text.strip());
    String respelled = text;
    if (quantity.matches()) {
      String unit = quantity.group(2).toLowerCase(Locale.ROOT);
      respelled = quantity.group(1) + SPELLINGS.getOrDefault(unit, unit);
    }
    return ConfigFactory.parseMap(Map.of(KEY, respelled));
  }
}
