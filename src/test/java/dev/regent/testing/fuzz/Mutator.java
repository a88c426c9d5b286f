package dev.regent.testing.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Derives inputs from valid samples by changing their bytes, binary fields, words and lines. */
final class Mutator {
  private static final int MAX_LENGTH = 1 << 16;

  private static final long[] NUMBERS = {
    0,
    1,
    -1,
    4,
    8,
    23,
    24,
    40,
    127,
    128,
    252,
    253,
    254,
    255,
    1025,
    8191,
    8192,
    32_767,
    65_535,
    1 << 20,
    1 << 30,
    Integer.MAX_VALUE,
    Integer.MIN_VALUE,
    Long.MAX_VALUE,
    Long.MIN_VALUE
  };

  private static final List<String> WORDS =
      List.of(
          "",
          "0",
          "-1",
          "2147483647",
          "2147483648",
          "9223372036854775807",
          "9999999999999999999",
          "FFFFFFFF",
          "FFFFFFFFFFFFFFFFF",
          "1e999999999",
          "0.5",
          "NaN",
          "null",
          "true",
          "[]",
          "{}",
          "[null]",
          "\"\"",
          "[",
          "{\"a\":",
          "\"",
          "\\",
          " ",
          "\t",
          "\n",
          "\0",
          "%s",
          "\u00e9");

  /** Matches a word, a number, a JSON string, an innermost JSON object or array, or a line. */
  private static final List<Pattern> PARTS =
      Stream.of("\\w++", "\\d++", "\"[^\"]*+\"", "\\{[^{}]*+}|\\[[^\\[\\]]*+]", "(?m)^.*+\n")
          .map(Pattern::compile)
          .toList();

  private final List<String> samples;
  private final RandomGenerator random;

  Mutator(List<byte[]> samples, RandomGenerator random) {
    // In ISO 8859-1, each character is one byte, so text and binary data are handled alike.
    this.samples = samples.stream().map(sample -> new String(sample, ISO_8859_1)).toList();
    this.random = random;
  }

  byte[] next() {
    StringBuilder input = new StringBuilder(any(samples));
    do {
      mutate(input);
      input.setLength(Math.min(input.length(), MAX_LENGTH));
    } while (random.nextBoolean());
    return input.toString().getBytes(ISO_8859_1);
  }

  private void mutate(StringBuilder input) {
    int at = position(input);
    int end = Math.min(input.length(), at + 1 + random.nextInt(1 << random.nextInt(6)));
    switch (random.nextInt(12)) {
      case 0 -> overwrite(input, at, Character.toString(random.nextInt(256)));
      case 1 -> {
        if (at < input.length()) {
          input.setCharAt(at, (char) (input.charAt(at) ^ (1 << random.nextInt(8))));
        }
      }
      case 2, 3, 4 -> {
        int width = 1 << random.nextInt(4);
        overwrite(input, random.nextBoolean() ? at : at - at % width, number(width));
      }
      case 5 -> input.delete(at, random.nextBoolean() ? end : input.length());
      case 6 -> input.insert(at, repeated(input.substring(at, end)));
      case 7 -> input.insert(at, repeated(word()));
      default -> replacePart(input, at);
    }
  }

  /** Prefers bytes that are not zero, because most of a page or a control file is padding. */
  private int position(StringBuilder input) {
    int at = random.nextInt(input.length() + 1);
    for (int tries = 0; tries < 8 && at < input.length() && input.charAt(at) == 0; tries++) {
      at = random.nextInt(input.length());
    }
    return random.nextInt(4) == 0 ? Math.max(0, at - random.nextInt(24)) : at;
  }

  private static void overwrite(StringBuilder input, int at, String bytes) {
    input.replace(at, at + bytes.length(), bytes);
  }

  /** Returns a binary number at or near a boundary, in either byte order. */
  private String number(int width) {
    long value = NUMBERS[random.nextInt(NUMBERS.length)];
    value += random.nextInt(4) == 0 ? random.nextInt(-2, 3) : 0;
    StringBuilder bytes = new StringBuilder();
    for (int i = 0; i < width; i++) {
      bytes.append((char) ((value >> (8 * i)) & 0xFF));
    }
    return (random.nextBoolean() ? bytes : bytes.reverse()).toString();
  }

  private void replacePart(StringBuilder input, int at) {
    Pattern kind = any(PARTS);
    Matcher part = kind.matcher(input.toString());
    if (part.find(at) || part.find(0)) {
      String other = any(samples);
      Matcher otherPart = kind.matcher(other);
      boolean splices = random.nextBoolean() && otherPart.find(random.nextInt(other.length() + 1));
      input.replace(part.start(), part.end(), repeated(splices ? otherPart.group() : word()));
    }
  }

  private String word() {
    return new String(any(WORDS).getBytes(UTF_8), ISO_8859_1);
  }

  /** Sometimes repeats the text very often, which exposes recursion and quadratic run times. */
  private String repeated(String text) {
    int times = random.nextInt(12) == 0 ? 1 << random.nextInt(17) : 1;
    return text.repeat(Math.min(times, 1 + MAX_LENGTH / (text.length() + 1)));
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
