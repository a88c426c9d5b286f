package dev.regent.node.cli.explain;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The section of the manual that explains one problem code. The build copies the pages from {@code
 * docs/troubleshooting} into the jar.
 *
 * @param page the path of the page in the repository
 * @param markdown the text below the heading, which begins with a one-sentence summary
 */
record ManualSection(String code, String page, String markdown) {
  /** The pages in the order in which their codes are listed. */
  static final List<String> PAGES =
      List.of(
          "primary.md",
          "members.md",
          "machines.md",
          "configuration.md",
          "data.md",
          "archiving.md",
          "upgrades.md",
          "other.md");

  private static final int WIDTH = 100;
  private static final Pattern LINK = Pattern.compile("\\[([^]]+)]\\(([^)#]*)(#[^)]*)?\\)");

  /** Reads the sections of all pages from the jar. */
  static List<ManualSection> packaged() {
    return PAGES.stream().flatMap(name -> parse(name, resource(name)).stream()).toList();
  }

  private static String resource(String name) {
    try (InputStream page = ManualSection.class.getResourceAsStream("/troubleshooting/" + name)) {
      if (page == null) {
        throw new IllegalStateException("this build lacks docs/troubleshooting/" + name);
      }
      return new String(page.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Splits a page at its second-level headings. */
  static List<ManualSection> parse(String name, String page) {
    return Arrays.stream(page.split("(?m)^## "))
        .skip(1)
        .map(section -> section.split("\n", 2))
        .map(
            parts ->
                new ManualSection(
                    parts[0].strip(), "docs/troubleshooting/" + name, parts[1].strip()))
        .toList();
  }

  String summary() {
    return plain(markdown.split("\n\n", 2)[0]);
  }

  /** Returns the section without markup, wrapped for a terminal. Code blocks are indented. */
  String text() {
    List<String> blocks = new ArrayList<>();
    String[] parts = markdown.split("(?m)^```.*$", -1);
    for (int i = 0; i < parts.length; i++) {
      String part = parts[i].strip();
      if (i % 2 == 1) {
        blocks.add(part.indent(4).stripTrailing());
      } else if (!part.isEmpty()) {
        Arrays.stream(part.split("\n\n")).map(this::paragraph).forEach(blocks::add);
      }
    }
    return String.join("\n\n", blocks);
  }

  private String paragraph(String source) {
    return String.join(
        "\n", Arrays.stream(source.split("\n(?=- )")).map(item -> wrap(plain(item))).toList());
  }

  private String plain(String source) {
    return LINK.matcher(source.replaceAll("\\s+", " "))
        .replaceAll(link -> Matcher.quoteReplacement(linkText(link.group(1), link.group(2))))
        .replace("**", "");
  }

  /**
   * Returns the plain text for a link. A link to another problem code is shown as just that code,
   * which the reader can pass to {@code regent explain}.
   */
  private String linkText(String label, String target) {
    if (label.matches("[A-Z_]+")) {
      return label;
    }
    return "%s (%s)"
        .formatted(
            label,
            target.contains("://") ? target : Path.of(page).resolveSibling(target).normalize());
  }

  /** Wraps a line, but never between backticks, so that a command can be copied in one piece. */
  private static String wrap(String line) {
    String indent = line.startsWith("- ") ? "  " : "";
    StringBuilder text = new StringBuilder();
    int lineStart = 0;
    Matcher words = Pattern.compile("(?:`[^`]*`|\\S)+").matcher(line);
    while (words.find()) {
      if (text.length() - lineStart + words.group().length() >= WIDTH && !text.isEmpty()) {
        lineStart = text.append('\n').length();
        text.append(indent);
      } else if (!text.isEmpty()) {
        text.append(' ');
      }
      text.append(words.group());
    }
    return text.toString();
  }
}
