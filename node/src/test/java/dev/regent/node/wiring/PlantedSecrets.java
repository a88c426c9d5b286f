package dev.regent.node.wiring;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.fail;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Creates unique markers, damages the texts that contain them, and searches output for them. */
final class PlantedSecrets {
  /** Damage can split a marker, so any part of this length counts as a leak. */
  private static final int WINDOW = 8;

  private static final String ALPHABET = "ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
  private static final Pattern PLACEHOLDER = Pattern.compile("SECRET");

  private static final List<String> TYPOS =
      List.of(
          "\"", "\"", "'", "“", "\"\"\"", "\\", "\n", "\n", " ", "\t", ",", "=", ":", ".", "#",
          "//", "{", "}", "[", "]", "${", "$", "+", "@", "*", "\uFFFD", "x");

  private final Random random;
  private final Set<String> windows = new HashSet<>();
  private final Map<String, Integer> searched = new TreeMap<>();

  PlantedSecrets(long seed) {
    random = new Random(seed);
  }

  /** Returns the text with a new marker in place of each word {@code SECRET}. */
  String plant(String text) {
    return PLACEHOLDER.matcher(text).replaceAll(word -> marker());
  }

  private String marker() {
    StringBuilder marker = new StringBuilder();
    for (int i = 0; i < 20; i++) {
      marker.append(i % 5 == 3 ? (char) ('0' + random.nextInt(10)) : pick(ALPHABET));
    }
    for (int i = 0; i + WINDOW <= marker.length(); i++) {
      windows.add(marker.substring(i, i + WINDOW));
    }
    return marker.toString();
  }

  private char pick(String characters) {
    return characters.charAt(random.nextInt(characters.length()));
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Makes one to three of the mistakes that people make in a configuration file. */
  String damage(String text) {
    String damaged = text;
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      List<String> lines = new ArrayList<>(List.of(damaged.split("\n", -1)));
      int at = random.nextInt(lines.size());
      int other = random.nextInt(lines.size());
      switch (random.nextInt(12)) {
        case 0 -> lines.remove(at);
        case 1 -> Collections.swap(lines, at, other);
        case 2 -> lines.set(other, lines.get(other) + pick(List.of("", " ", ",")) + lines.get(at));
        default -> lines.set(at, mistype(lines.get(at)));
      }
      damaged = String.join("\n", lines);
    }
    return damaged;
  }

  private String mistype(String line) {
    int at = random.nextInt(line.length() + 1);
    return switch (random.nextInt(12)) {
      case 0 -> line.replace("\"", "");
      case 1 -> line.replace('"', '\'');
      case 2 -> line.replaceFirst("\"(.*)\"", "“$1”");
      case 3 -> line.replaceFirst("= (.*)", pick(List.of("$1", "= [$1]", "= {$1}", "= \\${$1}")));
      case 4 -> line.replaceFirst("\\w+\\.", "");
      case 5 -> line.substring(0, at);
      case 6, 7 -> line.substring(0, at) + line.substring(Math.min(at + 1, line.length()));
      default -> line.substring(0, at) + pick(TYPOS) + line.substring(at);
    };
  }

  /** Returns the content of a secret's file as an editor or a generator may have written it. */
  byte[] secretFile() {
    String text =
        plant(
            pick(List.of("", "", "\uFEFF", " ", "\n", "# SECRET\n"))
                + pick(List.of("SECRET", "SECRET+/SECRET==", "SECRET \"SECRET\""))
                + pick(List.of("", "\n", "\n", "\r\n", "\r", "\n\n", "\u0000"))
                + pick(
                    List.of("", "SECRET", "SECRET==\n", "SECRET=SECRET", "# SECRET", "[SECRET]")));
    return text.getBytes(random.nextInt(10) == 0 ? UTF_16 : UTF_8);
  }

  /**
   * Fails if the output has a part of a marker, and otherwise returns it.
   *
   * @param cause the input that reproduces a failure
   */
  String search(String channel, Object output, String cause) {
    String text = output.toString();
    for (int i = 0; i + WINDOW <= text.length(); i++) {
      if (windows.contains(text.substring(i, i + WINDOW))) {
        String near = text.substring(Math.max(0, i - 300), Math.min(text.length(), i + 200));
        fail("%s reveals a secret:%n%s%nafter:%n%s".formatted(channel, near, cause));
      }
    }
    searched.merge(channel, 1, Integer::sum);
    return text;
  }

  /** Returns how many outputs of each channel were searched. */
  Map<String, Integer> searched() {
    return searched;
  }
}
