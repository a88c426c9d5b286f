package dev.regent.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BoundedTextTest {
  private static InputStream in(String text) {
    return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
  }

  private static void write(BoundedText to, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    to.write(bytes, 0, bytes.length);
  }

  @Test
  void shortLinesAreUnchanged() throws IOException {
    BoundedLines lines = new BoundedLines(in("one\n\nthree €\nlast"));
    assertThat(lines.next()).isEqualTo("one");
    assertThat(lines.next()).isEmpty();
    assertThat(lines.next()).isEqualTo("three €");
    assertThat(lines.next()).isEqualTo("last");
    assertThat(lines.next()).isNull();
  }

  @Test
  void aLineLongerThanTheHeapIsTruncated() throws IOException {
    byte[] megabyte = "x".repeat(1 << 20).getBytes(StandardCharsets.UTF_8);
    long length = 200L << 20;
    List<InputStream> pieces =
        IntStream.range(0, (int) (length >> 20))
            .<InputStream>mapToObj(i -> new ByteArrayInputStream(megabyte))
            .toList();
    BoundedLines lines =
        new BoundedLines(
            new SequenceInputStream(
                new SequenceInputStream(Collections.enumeration(pieces)), in("\nnext\n")));
    assertThat(lines.next())
        .isEqualTo(
            "x".repeat(BoundedLines.MAX_LINE_LENGTH)
                + " … (%d bytes more)".formatted(length - BoundedLines.MAX_LINE_LENGTH));
    assertThat(lines.next()).isEqualTo("next");
  }

  @Test
  void aLongOutputKeepsItsBeginningAndItsEnd() {
    BoundedText text = new BoundedText();
    write(text, "begins ");
    assertThat(text).hasToString("begins ");
    String line = "0123456789\n";
    for (int i = 0; i < 10_000; i++) {
      write(text, line);
    }
    write(text, "FATAL:  the reason");
    assertThat(text.toString())
        .startsWith("begins 0123456789\n")
        .contains("… (%d bytes left out)".formatted(7 + 110_000 + 18 - 2 * BoundedText.KEPT))
        .endsWith("0123456789\nFATAL:  the reason")
        .hasSizeLessThan(2 * BoundedText.KEPT + 50);
  }

  @Test
  void inputBeyondTheLimitIsRejectedInsteadOfTruncated() throws IOException {
    assertThat(BoundedText.readAll(in("abc"), 3)).isEqualTo("abc");
    assertThatIOException().isThrownBy(() -> BoundedText.readAll(in("abcd"), 3));
  }

  @Test
  void aLongListShowsTenNamesAndACount() {
    Names names = Names.NONE;
    for (int i = 1; i <= 12; i++) {
      names = names.and("t" + i);
    }
    assertThat(names).hasToString("t1, t2, t3, t4, t5, t6, t7, t8, t9, t10 and 2 more");
    assertThat(Names.of(List.of("a", "b\nc"))).hasToString("a, b | c");
  }
}
