package dev.regent.node.settings.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.FormerServer;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.settings.syntax.ParameterValues;
import dev.regent.node.settings.syntax.SingleQuotes;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Generates values in every notation, and compares Regent's reading with PostgreSQL's. For a longer
 * run, raise {@code -Dvalues.count} and change {@code -Dvalues.seed}.
 */
@NeedsPostgres
class ParameterNotationIT {
  private static final Logger LOG = LoggerFactory.getLogger(ParameterNotationIT.class);

  private static final long SEED = Long.getLong("values.seed", 1);

  private static final List<String> NAMES =
      List.of("search_path", "session_preload_libraries", "listen_addresses", "event_source");
  private static final List<String> PIECES =
      List.of(
          "a",
          "app",
          "Public",
          "ü",
          "Ä",
          "表",
          "$user",
          "7",
          " ",
          ",",
          ", ",
          "'",
          "''",
          "\"",
          "\\",
          "\\\\",
          "\\'",
          "\\t",
          "\\101",
          "\\303\\274",
          "#",
          ";",
          "--",
          "=",
          "@",
          "%m",
          "[",
          "/*");
  private static final List<String> WORDS =
      List.of("app", "Public", "Ärger", "a$1", "on", "DEFAULT", "7", "-1", "1.50", "010", "+5");
  private static final List<String> ENDS =
      List.of("", "", "", "", " ", ";", " ;", "\t# it's", "#a", " -- it's", "; -- a", " /* a */");

  /** The parts of SQL's notation that Regent rejects with the correct form. */
  private static final Pattern RARE = Pattern.compile("[E&]'|\\$\\$|/\\*|010|\\+5");

  @TempDir static Path folder;
  private static FormerServer server;
  private static Connection connection;
  private static Path included;

  @BeforeAll
  static void start() throws Exception {
    included = Files.createFile(folder.resolve("values.conf"));
    TestMember member = TestMember.member("one", folder);
    server = FormerServer.make(member, "fsync = off", "include '%s'".formatted(included)).start();
    connection = member.session("postgres", FormerServer.OWNER, "");
  }

  @AfterAll
  static void stop() throws Exception {
    connection.close();
    server.kill();
  }

  private enum Outcome {
    AS_IN_FILE,
    AS_IN_SQL,
    AS_TYPED,
    REJECTED,
    WRONG
  }

  @Test
  void anAcceptedValueMeansWhatItMeansInPostgres() throws Exception {
    compareValues(200);
  }

  @Test
  @Area("postgres")
  void anAcceptedValueMeansWhatItMeansInPostgresInALongSeries() throws Exception {
    compareValues(Integer.getInteger("values.count", 1500));
  }

  private static void compareValues(int count) throws Exception {
    Random random = new Random(SEED);
    Map<Outcome, List<String>> lines = new EnumMap<>(Outcome.class);
    for (int i = 0; i < count; i++) {
      String name = pick(random, NAMES);
      String text = text(random);
      lines
          .computeIfAbsent(compare(name, text), none -> new ArrayList<>())
          .add(name + " = " + text);
    }
    lines.forEach((outcome, all) -> LOG.info("seed {}: {} {}", SEED, all.size(), outcome));
    assertThat(lines.getOrDefault(Outcome.WRONG, List.of())).as("seed %d", SEED).isEmpty();
    assertThat(lines.values()).hasSize(4).allMatch(all -> all.size() > count / 50);
  }

  private static Outcome compare(String name, String text) throws Exception {
    Optional<String> inFile;
    try {
      inFile = readInFile(name + " = " + text + "\n");
    } catch (SQLException e) {
      assertThat(e.getMessage()).contains("invalid byte sequence");
      assertThatThrownBy(() -> SettingKeys.storedForm(SettingKeys.of(name), text))
          .hasMessageContaining("UTF-8");
      return Outcome.REJECTED;
    }
    Optional<String> theirs = inFile.isPresent() ? inFile : readInSql(name, text);
    String ours;
    try {
      ours = SingleQuotes.removed(SettingKeys.storedForm(SettingKeys.of(name), text));
    } catch (IllegalArgumentException e) {
      boolean isRequired = theirs.isPresent() && text.startsWith("'") && !RARE.matcher(text).find();
      return isRequired ? Outcome.WRONG : Outcome.REJECTED;
    }
    // A value with a control character is rejected later, by AllowedSettings.
    if (ours.chars().noneMatch(Character::isISOControl)
        && !readInFile(RuntimeSettings.line(name, ours)).equals(Optional.of(ours))) {
      return Outcome.WRONG;
    }
    if (ours.equals(text)) {
      // The shell may have removed the quotes, so only the text's quotes and comments have a
      // meaning.
      return theirs.isEmpty() || !text.replaceAll("\"[^\"]*\"", "").matches(".*['#;].*")
          ? Outcome.AS_TYPED
          : Outcome.WRONG;
    }
    if (inFile.isPresent()) {
      return ours.equals(inFile.get()) ? Outcome.AS_IN_FILE : Outcome.WRONG;
    }
    return theirs
            .filter(it -> withoutKeywordQuotes(it).equals(withoutKeywordQuotes(ours)))
            .isPresent()
        ? Outcome.AS_IN_SQL
        : Outcome.WRONG;
  }

  @Test
  void everyListOfThisPostgresIsKnown() throws Exception {
    String names =
        "select string_agg(name, ' ') from pg_settings where vartype = 'string' and context <> 'internal'";
    for (String name : query(names).toLowerCase(Locale.ROOT).split(" ", -1)) {
      String key = SettingKeys.of(name);
      boolean isList = true;
      try {
        query("alter system set %s = 'A', 'b'".formatted(name));
      } catch (SQLException e) {
        isList = !String.valueOf(e.getMessage()).contains("takes only one argument");
      }
      Optional<String> theirs = readBack();
      try {
        String ours = SettingKeys.storedForm(key, "'A', 'b'");
        assertThat(isList).as(name).isTrue();
        assertThat(ours).as(name).isEqualTo(theirs.orElse("A, b"));
      } catch (IllegalArgumentException e) {
        assertThat(isList).as(name).isFalse();
      }
    }
  }

  @Test
  void numbersAndBooleansAreInterpretedAsInPostgres() throws Exception {
    String set = "select set_config(?, ?, true)";
    for (String number : List.of("20", " 20 ", "+20", "020", "0x2F", "2e1", "20.5", "21.5")) {
      assertThat(ParameterValues.integer(number))
          .hasValue(Integer.parseInt(query(set, "geqo_threshold", number)));
    }
    for (String word : List.of("ON", "of", "off", "t", "True", "FAL", "y", "ye", "n", "1", "0")) {
      boolean isOn = query(set, "geqo", word).equals("on");
      assertThat(ParameterValues.isOn(word)).as(word).isEqualTo(isOn);
      assertThat(ParameterValues.isOff(word)).as(word).isEqualTo(!isOn);
    }
  }

  private static String text(Random random) {
    int elements = random.nextBoolean() ? 1 : 1 + random.nextInt(3);
    return join(elements, pick(random, List.of(",", ", ", " , ")), () -> element(random))
        + pick(random, ENDS);
  }

  private static String element(Random random) {
    String content = join(random.nextInt(5), "", () -> pick(random, PIECES));
    String doubled = content.replace("'", "''");
    return switch (random.nextInt(12)) {
      case 0, 1 -> pick(random, WORDS);
      case 2 -> content;
      case 3 -> '"' + content.replace("\"", "\"\"") + '"';
      case 4 -> pick(random, List.of("E'%s'", "U&'%s'", "$$%s$$")).formatted(doubled);
      case 5, 6 -> "'" + content + "'";
      case 7 -> "'" + content.replace("\\", "\\\\").replace("'", "\\'") + "'";
      default -> "'" + doubled + "'";
    };
  }

  private static String join(int count, String separator, Supplier<String> part) {
    return Stream.generate(part).limit(count).collect(Collectors.joining(separator));
  }

  private static String pick(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String withoutKeywordQuotes(String list) {
    return list.replaceAll("\"(on|default)\"", "$1");
  }

  private static Optional<String> readInFile(String line) throws Exception {
    Files.writeString(included, line);
    try {
      return setting(included.getFileName().toString());
    } finally {
      Files.writeString(included, "");
    }
  }

  private static Optional<String> readInSql(String name, String text) throws SQLException {
    try {
      query("alter system set %s = %s".formatted(name, text));
    } catch (SQLException e) {
      query("alter system reset all"); // The error may be in a statement after a semicolon.
      return Optional.empty();
    }
    return readBack();
  }

  private static Optional<String> readBack() throws SQLException {
    Optional<String> value = setting("postgresql.auto.conf");
    query("alter system reset all");
    return value;
  }

  private static Optional<String> setting(String file) throws SQLException {
    String found =
        query(
            "select '=' || setting from pg_file_settings where sourcefile like '%/' || ? and name is not null",
            file);
    return found.isEmpty() ? Optional.empty() : Optional.of(found.substring(1));
  }

  /** Returns the first value of the result, or an empty string. */
  private static String query(String sql, String... parameters) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        statement.setString(i + 1, parameters[i]);
      }
      ResultSet rows = statement.execute() ? statement.getResultSet() : null;
      return rows != null && rows.next() ? rows.getString(1) : "";
    }
  }
}
