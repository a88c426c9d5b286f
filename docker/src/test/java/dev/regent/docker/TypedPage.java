package dev.regent.docker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the commands of a page of the manual exactly as they are written. */
public record TypedPage(String text) {
  private static final Pattern SECTION = Pattern.compile("(?ms)^## (.+?)$(.*?)(?=^## |\\z)");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^```sh\n(.*?)^```$");
  private static final Pattern CODE = Pattern.compile("(?ms)^ *```\\w*\n(.*?)^ *```$|`([^`]+)`");
  private static final Pattern MACHINE = Pattern.compile("(?ms)^# On (\\S+):\n(.*?)(?=^# On |\\z)");

  static TypedPage read(Path page) {
    try {
      return new TypedPage(Files.readString(page));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Passes each block of a section to the callback, with the name of its machine. */
  public void type(String section, BiConsumer<String, String> typed) {
    for (Matcher machine = MACHINE.matcher(lines(section)); machine.find(); ) {
      typed.accept(machine.group(1), machine.group(2));
    }
  }

  /** Returns all commands of a section. */
  String lines(String section) {
    return String.join("", blocks(section));
  }

  /** Returns the shell code blocks of a section, in order. */
  public List<String> blocks(String heading) {
    String content =
        SECTION
            .matcher(text)
            .results()
            .filter(found -> found.group(1).equals(heading))
            .findFirst()
            .orElseThrow(() -> new AssertionError("the page has no section " + heading))
            .group(2);
    return blocksIn(content);
  }

  /** Returns the shell code blocks before the first section. */
  List<String> introduction() {
    return blocksIn(SECTION.matcher(text).replaceAll(""));
  }

  /** Returns the first inline code or code block of any language that matches the pattern. */
  String code(String pattern) {
    return CODE.matcher(text)
        .results()
        .map(
            found ->
                found.group(1) == null
                    ? found.group(2).replaceAll("\\s+", " ")
                    : found.group(1).strip())
        .filter(Pattern.compile(pattern, Pattern.DOTALL).asMatchPredicate())
        .findFirst()
        .orElseThrow(() -> new AssertionError("the page has no code that matches " + pattern));
  }

  private static List<String> blocksIn(String content) {
    return BLOCK.matcher(content).results().map(block -> block.group(1)).toList();
  }
}
