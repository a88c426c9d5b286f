package dev.regent.node.consensus.witness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.voter.Records;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.addon.fleet.journal.JournaledRecord;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.ClusterStateBuilder;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Upgrade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads one file of each witness record format, as the release that introduced it wrote it. */
class ReleasedRecordsTest {
  private static final Path FILES = Path.of("src/test/resources/witness");

  @Test
  void format1IsRead() throws Exception {
    assertThat(read("0.3.0/format-1/record.json")).isEqualTo(Records.full());
  }

  @Test
  void format7IsReadWithItsSitesAndItsUpgrade() throws Exception {
    assertThat(read("0.3.0/format-7/record.json")).isEqualTo(withSitesAndUpgrade());
  }

  /** A shared arbiter crashed while its newest record was only in the journal. */
  @Test
  void format8IsCompletedFromItsJournal(@TempDir Path folder) throws Exception {
    assertThat(read("0.3.0/format-8/record.json")).isEqualTo(Records.empty());
    Files.copy(FILES.resolve("0.3.0/format-8/record.json"), folder.resolve("record.json"));

    JournaledRecord.complete(folder, FILES.resolve("0.3.0/journal"));

    assertThat(new LocalRecord(folder).read()).contains(Records.full());
  }

  @Test
  void format9IsReadWithItsUnverifiedPromotion() throws Exception {
    ClusterState state = Records.clusterState();
    PromotionRecord promotion = new PromotionRecord(state.epoch(), state.primary(), 99, Lsn.ZERO);

    assertThat(read("0.4.0/format-9/record.json"))
        .isEqualTo(Records.full().recording(state.withPromotion(promotion.asUnverified(), 200)));
  }

  static WitnessRecord withSitesAndUpgrade() {
    ClusterState state = Records.clusterState();
    DatabaseSystem former =
        new DatabaseSystem("7200000000000000001", state.primaryCopy(), state.inSync(), List.of());
    DatabaseSystem next =
        new DatabaseSystem(
            "7400000000000000001", state.primaryCopy(), state.inSync(), state.history());
    Upgrade upgrade =
        new Upgrade(
            Optional.of(18),
            Optional.of(next),
            Optional.of(former),
            List.of(former.id(), next.id()));
    MemberList sites =
        new MemberList(Records.memberList().members().stream().map(it -> it.in("b")).toList());
    return Records.full()
        .recording(
            ClusterStateBuilder.from(state.withMemberList(sites))
                .upgrade(Optional.of(upgrade))
                .build());
  }

  private static WitnessRecord read(String file)
      throws IOException, RecordFormat.UnusableException {
    return RecordFormat.parse(Files.readAllBytes(FILES.resolve(file))).record();
  }
}
