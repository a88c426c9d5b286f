package dev.regent.node.addon.backup.command;

import dev.regent.node.addon.backup.catalog.Formats;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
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
            .formatted(text, problem, Formats.time(Instant.now().truncatedTo(ChronoUnit.SECONDS))));
  }
}
