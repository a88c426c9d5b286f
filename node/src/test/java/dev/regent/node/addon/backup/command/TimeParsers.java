package dev.regent.node.addon.backup.command;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.cli.command.StartTime;
import dev.regent.node.instance.log.LogRecords;
import dev.regent.node.postgres.programs.LogLine;
import dev.regent.node.settings.syntax.Quantities;
import dev.regent.testing.fuzz.Parser;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.TypeConversionException;

/** The parsers of times, of quantities and of PostgreSQL's log, for {@code FuzzTest}. */
public final class TimeParsers {
  private static final ZonedDateTime NOW =
      ZonedDateTime.parse("2026-03-28T12:00+01:00[Europe/Berlin]");

  private static final Map<String, String> LOGS =
      Map.of(
          "postgresql.log",
          "2026-12-24 03:00:00.123 UTC [7] startup FATAL:  XX000: invalid page in block 1\n",
          "postgresql.csv",
          "2026-12-24 03:00:00.123 UTC,,,7,,,,,,,,FATAL,XX000,\"a \"\"b\"\"\n\",,,,,,,,,,startup,,0\n",
          "postgresql.json",
          "{\"pid\":7,\"backend_type\":\"startup\",\"error_severity\":\"FATAL\",\"message\":\"a\"}\n");

  private TimeParsers() {}

  public static Parser restoreTarget() {
    return Parser.ofText(
            "restore target",
            List.of(
                "2026-12-24 03:00:00.123456+01",
                "2026-12-24T03:00Z",
                "2026-03-29 01:30:00 Europe/Berlin",
                "2026-12-24 03:00-03:30"),
            text -> !Formats.time(new TargetTime().convert(text)).isEmpty())
        .rejectingWith(TypeConversionException.class);
  }

  public static Parser startTime() {
    return Parser.ofText(
            "start time",
            List.of("02:30", "2026-12-24T03:00", "2026-12-24T03:00:00.5+01:00"),
            text -> !StartTime.parse(text, NOW).isBefore(NOW.toInstant()))
        .rejectingWith(IllegalArgumentException.class)
        .withInvalid("T".repeat(100_000));
  }

  public static Parser duration() {
    return Parser.ofText(
            "duration",
            List.of("300ms", "1.5 MIN", "8 days", "100"),
            text -> Quantities.duration(setting(text), "key").toMillis() > 0)
        .rejectingWith(ConfigException.BadValue.class);
  }

  public static Parser size() {
    return Parser.ofText(
            "size",
            List.of("500kB", "1.5 gib", "100"),
            text -> Quantities.bytes(setting(text), "key") > 0)
        .rejectingWith(ConfigException.BadValue.class)
        .withInvalid("1e99999999MB");
  }

  private static Config setting(String value) {
    return ConfigFactory.parseMap(Map.of("key", value));
  }

  public static Parser serverLog(String file) {
    return Parser.ofText(
        file,
        List.of(Objects.requireNonNull(LOGS.get(file))),
        text -> {
          List<LogLine> lines = new ArrayList<>();
          new LogRecords(file, line -> LogLine.parse(line).ifPresent(lines::add)).add(text);
          return lines.stream().anyMatch(line -> line.isOfRecovery() && line.failure().isPresent());
        });
  }
}
