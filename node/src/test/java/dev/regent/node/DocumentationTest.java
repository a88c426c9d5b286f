package dev.regent.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual's links, line widths and figures are consistent. */
class DocumentationTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
  private static final int WIDTH = 130;

  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.+)$");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");

  private static final Pattern GATE_AREA = Pattern.compile("(?m)^([\\w-]+) *\\| gate ");

  /** Matches a page and a heading whose commands a test runs. */
  private static final Pattern TYPED_SECTION =
      Pattern.compile(
          "\"([\\w./-]+\\.md)\"(?:\\)+\\s*\\.(?:blocks|lines)\\(|,\\s*)\"([A-Z][^\"]+)\"");

  /** Matches lines that cannot be wrapped: table rows, and single words such as links. */
  private static final Pattern UNBREAKABLE =
      Pattern.compile(" *\\|.*| *([-*] |\\d+\\. )?\\S+( \\\\)?");

  /** Matches a README row: the fault, and the outages of Regent and of the two other tools. */
  private static final Pattern HEADLINE =
      Pattern.compile("(?m)^\\| ([^|]+) \\| ([\\d.]+) \\| ([\\d.]+ \\| [\\d.]+) \\|$");

  /** Matches a row of the evidence page, which also has the command, and may have the worst run. */
  private static final Pattern MEASURED =
      Pattern.compile(
          "(?m)^\\| ([^|]+) \\| `\\w+` \\| ([\\d.]+) \\|(?: [\\d.]+ \\|)? ([\\d.]+ \\| [\\d.]+) \\|$");

  @Test
  void everyLinkHasATarget() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages()) {
      for (MatchResult link : LINK.matcher(prose(page)).results().toList()) {
        String target = link.group(1);
        if (!target.contains("://") && !leadsSomewhere(page, target)) {
          broken.add(ROOT.relativize(page) + ": " + target);
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  /** A moved section would otherwise be noticed only in an area that takes twenty minutes. */
  @Test
  void theSectionsThatTheMachineTestsRunExist() throws IOException {
    List<MatchResult> sections = new ArrayList<>();
    try (Stream<Path> files = Files.walk(ROOT.resolve("docker/src/machines/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sections.addAll(rows(TYPED_SECTION, file).toList());
      }
    }

    assertThat(sections)
        .isNotEmpty()
        .allSatisfy(
            section ->
                assertThat(ROOT.resolve("docs").resolve(section.group(1)))
                    .content()
                    .contains("\n## %s\n".formatted(section.group(2))));
  }

  @Test
  void proseIsWrapped() throws IOException {
    List<String> wide = new ArrayList<>();
    for (Path page : pages()) {
      String name = ROOT.relativize(page).toString();
      prose(page)
          .lines()
          .filter(line -> line.length() > WIDTH && !UNBREAKABLE.matcher(line).matches())
          .forEach(line -> wide.add(name + ": " + line));
    }
    assertThat(wide).as("lines of more than %d characters", WIDTH).isEmpty();
  }

  @Test
  void theReadmeHasTheFiguresOfTheEvidence() throws IOException {
    Map<String, String> measured =
        rows(MEASURED, ROOT.resolve("docs/evidence.md"))
            .collect(Collectors.toMap(row -> row.group(1), DocumentationTest::rounded));

    assertThat(rows(HEADLINE, ROOT.resolve("README.md")))
        .isNotEmpty()
        .allSatisfy(row -> assertThat(measured).containsEntry(row.group(1), rounded(row)));
  }

  @Test
  void theArchitectureListsEveryPolicy() throws IOException {
    try (Stream<Path> sources = Files.walk(ROOT.resolve("core/src/main/java"))) {
      assertThat(prose(ROOT.resolve("docs/architecture.md")))
          .contains(
              sources
                  .map(file -> "/" + file.getFileName())
                  .filter(name -> name.endsWith("Policy.java"))
                  .toList());
    }
  }

  @Test
  void contributingNamesEveryFolderOfTheNodeAndEveryGateArea() throws IOException {
    Path node = ROOT.resolve("node/src/main/java/dev/regent/node");
    try (Stream<Path> top = Files.list(node);
        Stream<Path> addOns = Files.list(node.resolve("addon"))) {
      Stream<String> folders =
          Stream.concat(top, addOns)
              .filter(folder -> Files.isDirectory(folder) && !folder.endsWith("addon"))
              .map(folder -> node.relativize(folder).toString());
      Stream<String> areas = rows(GATE_AREA, ROOT.resolve("src/test/areas")).map(it -> it.group(1));

      assertThat(prose(ROOT.resolve("CONTRIBUTING.md")))
          .contains(Stream.concat(folders, areas).map("`%s`"::formatted).toList());
    }
  }

  private static Stream<MatchResult> rows(Pattern row, Path page) throws IOException {
    return row.matcher(Files.readString(page)).results();
  }

  private static String rounded(MatchResult row) {
    return "%s s, others %s s"
        .formatted(new BigDecimal(row.group(2)).setScale(1, RoundingMode.HALF_UP), row.group(3));
  }

  private static List<Path> pages() throws IOException {
    try (Stream<Path> top = Files.list(ROOT);
        Stream<Path> docs = Files.walk(ROOT.resolve("docs"));
        Stream<Path> tests = Files.walk(ROOT.resolve("core/src/test/java"))) {
      return Stream.of(top, docs, tests)
          .flatMap(files -> files)
          .filter(file -> file.toString().endsWith(".md"))
          .toList();
    }
  }

  /** Returns the page without its code blocks. */
  private static String prose(Path page) throws IOException {
    return CODE.matcher(Files.readString(page)).replaceAll("");
  }

  private static boolean leadsSomewhere(Path page, String target) throws IOException {
    String[] parts = target.split("#", 2);
    Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]).normalize();
    return Files.exists(file) && (parts.length == 1 || anchors(file).contains(parts[1]));
  }

  /** Returns the anchors that GitHub generates from the headings. */
  private static Set<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(prose(page))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(
            heading ->
                heading.replaceAll("\\]\\([^)]*\\)", "").replaceAll("[^\\p{L}\\p{N}_ -]", ""))
        .map(heading -> heading.replace(' ', '-'))
        .collect(Collectors.toCollection(HashSet::new));
  }
}
