package dev.regent.node.wording;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Documentation, messages, comments and test names use the terms that a DBA would search for. */
class WordingTest {
  private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** The directories that are checked recursively. */
  private static final List<String> TREES =
      List.of(
          "docs",
          "protocol/src/main",
          "core/src/main",
          "node/src/main",
          "writer/src/main",
          "playground/src/main",
          "machines/src",
          "docker/observe",
          "docker/packages",
          "bench");

  /** The directories whose own files are checked, but not their subdirectories. */
  private static final List<String> DIRECTORIES = List.of(".", "docker");

  /** Hidden files, images, and the output of the writer, which runs in the project's root. */
  private static final Pattern SKIPPED = Pattern.compile("\\..*|LICENSE|.*\\.(png|log)");

  /**
   * Text that must not be reworded because programs or released members match it, by file name. Do
   * not add an entry for any other reason.
   */
  private static final Map<String, List<String>> COMPATIBILITY =
      Map.of(
          // The doctor compares these keys between members of different versions.
          "InstalledSoftware.java",
              List.of("sorting rules of ICU", "sorting rules of the C library"),
          // This is the value of the key "order" in the history's JSON and in hooks.
          "CommandAudit.java", List.of("clone %s anew"));

  /** The directories whose tests are checked by name. */
  private static final List<String> TEST_TREES =
      List.of(
          "protocol/src/test/java",
          "core/src/test/java",
          "node/src/test/java",
          "writer/src/test/java",
          "playground/src/test/java",
          "docker/src");

  private static final List<Paraphrase> AVOIDED_IN_NAMES =
      Stream.concat(Paraphrase.ALL.stream(), TestNames.DIALECT.stream()).toList();

  private static final Pattern ANY_IN_NAMES = Paraphrase.anyOf(AVOIDED_IN_NAMES);

  @Test
  void noFileUsesAParaphraseForAStandardTerm() throws IOException {
    List<Path> files = files();
    List<String> findings = files.parallelStream().flatMap(WordingTest::findings).toList();

    assertThat(files).contains(ROOT.resolve("README.md"), ROOT.resolve("docs/design.md"));
    assertThat(findings)
        .withFailMessage("Use the standard terms:%n%s", String.join("\n", findings))
        .isEmpty();
  }

  /** The doctor prints the remedies of all findings, including those of the status. */
  @Test
  void noRemedyAdvisesRunningTheDoctor() throws IOException {
    Pattern advice = Pattern.compile("\"[^\"\\n]*regent doctor");

    assertThat(files())
        .filteredOn(file -> file.toString().matches(".*/(core|node)/src/main/.*\\.java"))
        .filteredOn(file -> advice.matcher(read(file)).find())
        .extracting(file -> file.getFileName().toString())
        .as("the files that name the doctor in a text that the doctor never prints")
        .containsExactlyInAnyOrder(
            "StatusTable.java", "ExplainCommand.java", "ClusterObstacles.java", "TextIndexes.java");
  }

  @Test
  void everyCompatibilityExceptionIsStillNeeded() throws IOException {
    List<Path> files = files();
    COMPATIBILITY.forEach(
        (name, texts) ->
            assertThat(files.stream().filter(file -> file.endsWith(name)).map(WordingTest::read))
                .singleElement()
                .asString()
                .contains(texts));
  }

  @Test
  void eachPatternMatchesOnlyItsOwnMeaning() {
    assertThat(Paraphrase.ALL)
        .allSatisfy(
            phrase -> {
              assertThat(phrase.rejected()).containsPattern(phrase.pattern());
              assertThat(findings("page.md", phrase.accepted())).isEmpty();
            });
  }

  @Test
  void findsPhrasesThatSpanLinesOfCommentsAndMessages() {
    String source =
        """
        /** Whether the node stands
         * still. */
        String message = "it was stopped in "
            + "order";
        // The sorting
        // rules differ.
        """;

    assertThat(findings("A.java", source))
        .containsExactlyInAnyOrder(
            "A.java:1: \"stands still\" -> hangs; is paused",
            "A.java:3: \"stopped in order\" -> gracefully",
            "A.java:5: \"sorting rules\" -> collation");
  }

  @Test
  void ignoresIdentifiers() {
    String source =
        """
        /** Returns {@link Declined}. @param room the free space */
        char quote = '"'; Declined check(long room) { return decline("full"); }
        """;

    assertThat(findings("A.java", source)).isEmpty();
    assertThat(findings("page.md", "`Declined` is [a reply](room.md).")).isEmpty();
  }

  @Test
  void noTestNameUsesAParaphraseOrLacksASubject() throws IOException {
    List<String> names = new ArrayList<>();
    List<String> findings = new ArrayList<>();
    for (String tree : TEST_TREES) {
      for (Path file : files(tree, Integer.MAX_VALUE)) {
        for (String name : TestNames.in(read(file))) {
          names.add(name);
          nameFindings(name).forEach(it -> findings.add(ROOT.relativize(file) + ": " + it));
        }
      }
    }

    assertThat(names).hasSizeGreaterThan(2000);
    assertThat(findings)
        .withFailMessage("Rename these tests:%n%s", String.join("\n", findings))
        .isEmpty();
  }

  @Test
  void badNamesAreFoundInEveryKindOfTestButNotInHelpers() {
    // The annotations are completed below, so that the check of this file does not find them.
    String source =
        """
        #Test
        void aNamesakeIsNobodysWitness() {}

        void whoHelps() {}

        #ParameterizedTest(name = "{0}")
        #ValueSource(strings = {"void somebody"})
        void s3AndS10WhoAsksIsClonedAnew(String text) {}

        #TestFactory
        Stream<DynamicTest> anOrderIsFuzzed() {}

        #ArchTest static final ArchRule onlyGossipKnowsTheRing = rule();

        #Test
        void s4AStandbyWithLessWalIsNotPromoted() {}
        """
            .replace('#', '@');

    assertThat(TestNames.in(source).stream().flatMap(name -> nameFindings(name).stream()))
        .containsExactly(
            "aNamesakeIsNobodysWitness: \"nobodys\" -> (name the actor: a member, a client, an operator)",
            "aNamesakeIsNobodysWitness: \"namesake\" -> non-member; untrusted client; foreign",
            "s3AndS10WhoAsksIsClonedAnew: \"anew\" -> again; from scratch",
            "s3AndS10WhoAsksIsClonedAnew: \"who\" -> (begin with the subject: a standby, the primary, a command)",
            "anOrderIsFuzzed: \"an order\" -> command; request",
            "onlyGossipKnowsTheRing: \"ring\" -> gossip; gossip ring");
  }

  @Test
  void eachPatternForNamesMatchesOnlyItsOwnMeaning() {
    assertThat(TestNames.DIALECT)
        .allSatisfy(
            phrase -> {
              assertThat(TestNames.sentence(phrase.rejected())).containsPattern(phrase.pattern());
              assertThat(nameFindings(phrase.accepted())).isEmpty();
            });
  }

  private static List<String> nameFindings(String name) {
    String sentence = TestNames.sentence(name);
    if (!ANY_IN_NAMES.matcher(sentence).find()) {
      return List.of();
    }
    return AVOIDED_IN_NAMES.stream()
        .flatMap(
            phrase ->
                phrase
                    .pattern()
                    .matcher(sentence)
                    .results()
                    .map(
                        match ->
                            "%s: \"%s\" -> %s"
                                .formatted(name, match.group(), phrase.replacement())))
        .toList();
  }

  private static Stream<String> findings(Path file) {
    String content = read(file);
    for (String text : COMPATIBILITY.getOrDefault(file.getFileName().toString(), List.of())) {
      content = content.replace(text, "");
    }
    return findings(ROOT.relativize(file).toString(), content).stream();
  }

  private static List<String> findings(String name, String content) {
    String prose = Prose.of(name, content);
    if (!Paraphrase.ANY.matcher(prose).find()) {
      return List.of();
    }
    return Paraphrase.ALL.stream()
        .flatMap(
            phrase ->
                phrase
                    .pattern()
                    .matcher(prose)
                    .results()
                    .map(
                        match ->
                            "%s:%d: \"%s\" -> %s"
                                .formatted(
                                    name,
                                    content.substring(0, match.start() + 1).lines().count(),
                                    match.group().replaceAll("\\s+", " "),
                                    phrase.replacement())))
        .toList();
  }

  private static List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    for (String tree : TREES) {
      files.addAll(files(tree, Integer.MAX_VALUE));
    }
    for (String directory : DIRECTORIES) {
      files.addAll(files(directory, 1));
    }
    return files;
  }

  private static List<Path> files(String directory, int depth) throws IOException {
    try (Stream<Path> entries = Files.walk(ROOT.resolve(directory).normalize(), depth)) {
      return entries
          .filter(Files::isRegularFile)
          .filter(file -> !SKIPPED.matcher(file.getFileName().toString()).matches())
          .sorted()
          .toList();
    }
  }

  private static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
