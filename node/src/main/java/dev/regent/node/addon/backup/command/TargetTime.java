package dev.regent.node.addon.backup.command;

import dev.regent.node.addon.backup.catalog.Formats;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses the time of a restore. It requires a time zone, because a wrong guess would restore the
 * data of another hour.
 */
final class TargetTime implements ITypeConverter<Instant> {
  private static final Pattern FORM =
      Pattern.compile(
          "(?<date>\\d{4}-\\d\\d-\\d\\d)[T ](?<time>\\d\\d:\\d\\d(:\\d\\d(\\.\\d{1,9})?)?)"
              + " ?(?<zone>[A-Za-z+-].*)?");

  /** Abbreviations such as CST are not accepted, because several zones share them. */
  private static final Pattern ZONE =
      Pattern.compile("Z|UTC|GMT|[+-]\\d\\d(:?\\d\\d)?|[A-Z]\\w+/[\\w/+-]+");

  private static final Pattern AGO = Pattern.compile("(\\d{1,6}) ?(s|m|min|h|d)");

  /** Parses an option whose value is a time, or how long ago that time is, such as {@code 2h}. */
  static Optional<Instant> orAgo(CommandSpec spec, String option, @Nullable String text) {
    if (text == null) {
      return Optional.empty();
    }
    Matcher ago = AGO.matcher(text.strip());
    if (ago.matches()) {
      ChronoUnit unit =
          switch (ago.group(2)) {
            case "s" -> ChronoUnit.SECONDS;
            case "h" -> ChronoUnit.HOURS;
            case "d" -> ChronoUnit.DAYS;
            default -> ChronoUnit.MINUTES;
          };
      return Optional.of(now().minus(Long.parseLong(ago.group(1)), unit));
    }
    try {
      return Optional.of(new TargetTime().convert(text));
    } catch (TypeConversionException e) {
      throw new ParameterException(
          spec.commandLine(),
          "%s: %s, or give a duration such as 30m, 2h or 1d".formatted(option, e.getMessage()),
          e);
    }
  }

  static Instant now() {
    return Instant.now().truncatedTo(ChronoUnit.SECONDS);
  }

  @Override
  public Instant convert(String text) {
    Matcher parts = FORM.matcher(text.strip());
    if (!parts.matches()) {
      throw invalid(text, "is not a valid time");
    } else if (parts.group("zone") == null) {
      throw invalid(text, "has no time zone");
    } else if (!ZONE.matcher(parts.group("zone")).matches()) {
      throw invalid(text, "has an ambiguous or unknown time zone");
    }
    try {
      LocalDateTime local = LocalDateTime.parse(parts.group("date") + "T" + parts.group("time"));
      List<ZoneOffset> offsets = ZoneId.of(parts.group("zone")).getRules().getValidOffsets(local);
      if (offsets.size() != 1) {
        throw invalid(text, "is skipped or repeated by a change of daylight saving time");
      }
      return local.toInstant(offsets.getFirst()).truncatedTo(ChronoUnit.MICROS);
    } catch (DateTimeException e) {
      throw invalid(text, "is not a valid time");
    }
  }

  private static TypeConversionException invalid(String text, String problem) {
    return new TypeConversionException(
        "'%s' %s: write it with an offset from UTC, such as '%s'"
            .formatted(text, problem, Formats.time(now())));
  }
}
