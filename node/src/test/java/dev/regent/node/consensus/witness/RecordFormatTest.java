package dev.regent.node.consensus.witness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.voter.Records;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.ClusterStateBuilder;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.PromotionRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** S2: a damaged record is not a promise, but does not prove that there was none. */
class RecordFormatTest {

  private static byte[] whole() {
    return RecordFiles.render(Records.full());
  }

  private static WitnessRecord parse(byte[] content) throws RecordFormat.UnusableException {
    return RecordFormat.parse(content).record();
  }

  private static void refuses(byte[] content, String what) {
    assertThatThrownBy(() -> parse(content))
        .as(what)
        .isInstanceOf(RecordFormat.UnusableException.class)
        .hasMessageContaining("is damaged");
  }

  @Test
  void aRecordSurvivesARoundTrip() throws Exception {
    assertThat(parse(whole())).isEqualTo(Records.full());
    assertThat(parse(RecordFiles.render(Records.empty()))).isEqualTo(Records.empty());
  }

  @Test
  void s2EveryTruncationIsRefused() throws Exception {
    byte[] whole = whole();
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      refuses(cut, "cut after " + length);
      refuses(Arrays.copyOf(cut, whole.length), "zeros after " + length);
    }
  }

  @Test
  void s2EveryChangedByteIsRefused() throws Exception {
    byte[] whole = whole();
    for (int at = 0; at < whole.length; at++) {
      for (int change = 1; change < 256; change = change < 128 ? change * 2 : change + 127) {
        byte[] changed = whole.clone();
        changed[at] ^= (byte) change;
        refuses(changed, "byte %d, change %02x".formatted(at, change));
      }
    }
  }

  @Test
  void s2TwoRecordsMixedAreRefused() throws Exception {
    byte[] first = whole();
    byte[] second = RecordFiles.render(Records.full().ring(9, Records.full().ringFounder()));
    assertThat(second).hasSameSizeAs(first);
    int differs = Arrays.mismatch(first, second);
    for (int at = differs + 1; at < first.length - 4; at++) {
      byte[] mixed = first.clone();
      System.arraycopy(second, at, mixed, at, mixed.length - at);
      refuses(mixed, "another record from byte " + at);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "{", "no json", "[]", "null", "{\"format\" : \"one\"}", "{\"format\" : 1}"})
  void s2ContentThatIsNotARecordIsRefused(String content) {
    refuses(content.getBytes(StandardCharsets.UTF_8), content);
  }

  /** If this test fails, the format has changed and needs a new number. */
  @Test
  void theFileFormatIsUnchanged() throws Exception {
    WitnessRecord record =
        Records.full().recording(Records.clusterState().withMemberList(Records.memberList()));
    assertThat(RecordFiles.render(record)).isEqualTo(written());
    assertThat(parse(written())).isEqualTo(record);
  }

  @Test
  void s2ARecordWithABookmarkIsWrittenInFormat8() throws Exception {
    RecordFormat.Content content =
        new RecordFormat.Content(
            Records.full(), Optional.of(new Bookmark(new UUID(0, 1), new UUID(0, 2))));
    byte[] file = RecordFormat.render(content);
    assertThat(file).asString(StandardCharsets.UTF_8).startsWith("{\n  \"format\" : 8,");
    assertThat(RecordFormat.parse(file)).isEqualTo(content);
  }

  @Test
  void sitesAreReadAsTheyWereWritten() throws Exception {
    MemberList sites =
        new MemberList(
            Records.memberList().members().stream().map(member -> member.in("b")).toList());
    WitnessRecord record = Records.full().recording(Records.clusterState().withMemberList(sites));
    assertThat(parse(RecordFiles.render(record))).isEqualTo(record);
  }

  /** Release 0.1.0 wrote format 5; what it did not record yet is filled in. */
  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6})
  void recordsOfEarlierReleasesAreReadWithTheSameContent(int format) throws Exception {
    ClusterState state = Records.clusterState().withMemberList(Records.memberList());
    if (format == 4) {
      state = ClusterStateBuilder.from(state).primaryCopy(Optional.empty()).build();
    }
    assertThat(parse(resource("/witness/format-%d.json".formatted(format))))
        .isEqualTo(Records.full().recording(state));
  }

  @ParameterizedTest
  @CsvSource({
    "'{\"format\" : 10, \"version\" : \"0.3\", \"new\" : 1}', has format 10, run Regent 0.3 or later here",
    "'{\"format\" : 2}', has format 2, run the version of Regent that wrote it here"
  })
  void aFormatThatIsNotKnownIsRefusedWithTheVersionThatReadsIt(
      String body, String format, String remedy) {
    CRC32C checksum = new CRC32C();
    checksum.update(body.getBytes(StandardCharsets.UTF_8));
    byte[] other =
        "%s\ncrc32c %08x\n".formatted(body, checksum.getValue()).getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> parse(other))
        .isInstanceOf(RecordFormat.UnusableException.class)
        .hasMessageContainingAll(format, remedy);
  }

  @Test
  void onlyARecordWithAnUnverifiedPromotionNeedsTheNewestFormat() throws Exception {
    ClusterState state = Records.full().clusterState().orElseThrow();
    PromotionRecord promotion = new PromotionRecord(state.epoch(), state.primary(), 99, Lsn.ZERO);
    WitnessRecord verified = Records.full().recording(state.withPromotion(promotion, 200));
    WitnessRecord unverified =
        Records.full().recording(state.withPromotion(promotion.asUnverified(), 200));
    assertThat(RecordFiles.render(verified))
        .asString(StandardCharsets.UTF_8)
        .doesNotContain("unverified");
    assertThat(RecordFiles.render(unverified))
        .asString(StandardCharsets.UTF_8)
        .contains("\"format\" : 9");
    assertThat(parse(RecordFiles.render(unverified))).isEqualTo(unverified);
  }

  private static byte[] written() throws IOException {
    return resource("/releases/0.2.0-dev/record.json");
  }

  private static byte[] resource(String name) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(RecordFormatTest.class.getResourceAsStream(name))) {
      return in.readAllBytes();
    }
  }
}
