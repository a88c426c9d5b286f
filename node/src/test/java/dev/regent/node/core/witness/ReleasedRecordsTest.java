package dev.regent.node.core.witness;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.fleet.journal.JournaledRecord;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.ClusterStateBuilder;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Upgrade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads one file of each witness record format that release 0.3.0 wrote. */
class ReleasedRecordsTest {
  private static final Path FILES = Path.of("src/test/resources/witness/0.3.0");

  @Test
  void format1IsRead() throws Exception {
    assertThat(read("format-1/record.json")).isEqualTo(Records.full());
  }

  @Test
  void format7IsReadWithItsSitesAndItsUpgrade() throws Exception {
    assertThat(read("format-7/record.json")).isEqualTo(withSitesAndUpgrade());
  }

  /** A shared arbiter crashed while its newest record was only in the journal. */
  @Test
  void format8IsCompletedFromItsJournal(@TempDir Path folder) throws Exception {
    assertThat(read("format-8/record.json")).isEqualTo(Records.empty());
    Files.copy(FILES.resolve("format-8/record.json"), folder.resolve("record.json"));

    JournaledRecord.complete(folder, FILES.resolve("journal"));

    assertThat(new LocalRecord(folder).read()).contains(Records.full());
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
