package dev.regent.node.cli.explain;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class ExplainCommandTest {
  private static final Path PAGES = Path.of("../docs/troubleshooting");
  private static final List<String> CODES =
      Stream.concat(Arrays.stream(ProblemCode.values()).map(Enum::name), Stream.of("25006"))
          .toList();

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  static List<ManualSection> manual() throws IOException {
    List<ManualSection> sections = new ArrayList<>();
    for (String name : ManualSection.PAGES) {
      sections.addAll(ManualSection.parse(name, Files.readString(PAGES.resolve(name))));
    }
    return sections;
  }

  private int explain(String... words) throws IOException {
    List<ManualSection> sections = manual();
    return new CommandLine(new ExplainCommand(() -> sections))
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(words);
  }

  @Test
  void everyCodeHasOneSectionAndEverySectionHasACode() throws IOException {
    assertThat(manual()).extracting(ManualSection::code).containsExactlyInAnyOrderElementsOf(CODES);
    try (Stream<Path> files = Files.list(PAGES)) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .containsExactlyInAnyOrderElementsOf(ManualSection.PAGES);
    }
  }

  @Test
  void everySectionHasMessageMeaningCheckAndFix() throws IOException {
    for (ManualSection section : manual()) {
      assertThat(section.markdown())
          .as(section.code())
          .containsSubsequence(".\n\n```text\n", "**Meaning:**", "**Check:**", "**Fix:**");
      assertThat(section.text()).as(section.code()).doesNotContain("```", "**", "](");
    }
  }

  @Test
  void theAlertsNameExistingCodes() throws IOException {
    String alerts = Files.readString(Path.of("../docker/observe/alerts.yml"));

    assertThat(
            Pattern.compile("(?:code:|regent explain) ([A-Z_]+)")
                .matcher(alerts)
                .results()
                .map(it -> it.group(1)))
        .isNotEmpty()
        .isSubsetOf(CODES);
  }

  @ParameterizedTest
  @ValueSource(strings = {"NO_QUORUM", "no-quorum", "[NO_QUORUM]"})
  void printsTheSectionOfACode(String code) throws IOException {
    assertThat(explain(code)).isZero();
    assertThat(out.toString())
        .startsWith("NO_QUORUM\n\nThis member cannot reach a majority")
        .contains("\n    systemctl start regent", "(docs/backup/quorum-loss.md)")
        .doesNotContain("NO_ELIGIBLE_CANDIDATE");
  }

  @Test
  void listsAllCodesWithoutAnArgument() throws IOException {
    assertThat(explain()).isZero();
    assertThat(out.toString().lines().map(line -> line.substring(0, line.indexOf(' '))))
        .containsExactlyInAnyOrderElementsOf(CODES);
  }

  @ParameterizedTest
  @CsvSource({
    "NO_QOURUM, Did you mean NO_QUORUM?",
    "skew, Did you mean CLOCK_SKEW?",
    "xyzzy, code 'XYZZY'",
    "'', code ''"
  })
  void rejectsAnUnknownCodeAndSuggestsSimilarOnes(String typed, String expected)
      throws IOException {
    assertThat(explain(typed)).isEqualTo(2);
    assertThat(err.toString()).contains(expected, "Run regent explain");
    assertThat(out.toString()).isEmpty();
  }

  @Test
  void printsJson() throws IOException {
    assertThat(explain("--json", "DISK_SLOW")).isZero();

    JsonNode section = new ObjectMapper().readTree(out.toString());
    assertThat(section.get("code").asText()).isEqualTo("DISK_SLOW");
    assertThat(section.get("text").asText())
        .startsWith(section.get("summary").asText())
        .contains("\n\nFix: ");
  }
}
