package dev.regent.node.core.witness;

import dev.regent.node.disk.LocalDisk;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.Voters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Sample witness records of the arbiter. */
public final class Records {
  static final MemberId MASTER = new MemberId("pg-master");
  static final MemberId SLAVE = new MemberId("pg-slave");
  static final MemberId ARBITER = new MemberId("arbiter");
  static final ClusterHash CLUSTER = ClusterHash.of("regent");

  static final List<MemberId> CONFIGURED = List.of(MASTER, SLAVE, ARBITER);
  static final Voters EVERYBODY = Voters.of(CONFIGURED);

  private Records() {}

  /** Renders the record as a file that needs no journal. */
  static byte[] render(WitnessRecord record) {
    return RecordFormat.render(new RecordFormat.Content(record, Optional.empty()));
  }

  /** Returns the file content of the {@link #full} record. */
  public static byte[] file() {
    return render(full());
  }

  /** Writes the {@link #full} record to its file. */
  public static void keep(Path folder) throws IOException {
    new RecordFile(new LocalDisk(), Files.createDirectories(folder)).write(full());
  }

  public static WitnessRecord empty() {
    return WitnessRecord.empty(CLUSTER, ARBITER);
  }

  /** Returns revision 2.3, after a failover: pg-slave is the primary, and pg-master is in sync. */
  public static ClusterState clusterState() {
    return new ClusterState(
        new Epoch(2),
        3,
        SLAVE,
        Optional.of(new Copy(SLAVE, "00000000000000bb")),
        new InSyncSet(List.of(new Copy(MASTER, "00000000000000aa")), 1),
        Optional.of("7300000000000000001"),
        List.of(
            new PromotionRecord(new Epoch(1), MASTER, 2, new Lsn(0x2000000)),
            new PromotionRecord(new Epoch(2), SLAVE, 3, new Lsn(0xFFFF_FFFF_0000_0001L))),
        false,
        EVERYBODY,
        Optional.empty(),
        Optional.empty());
  }

  public static MemberList memberList() {
    Member member =
        new Member(
            SLAVE, Member.Role.DATA, "172.28.76.12", 7355, 7356, 5432, 7626, 10, true, false);
    return new MemberList(List.of(member, member.asLeaving()));
  }

  static Resignation resignation() {
    return new Resignation(
        new Epoch(1), MASTER, Optional.of(new Position(2, new Lsn(0x5000000))), Optional.of(SLAVE));
  }

  /** Returns a record with a value in every field. */
  public static WitnessRecord full() {
    return empty()
        .acknowledging(new Epoch(2), SLAVE, 1_000_000_000)
        .recording(clusterState())
        .resigned(resignation())
        .promising(new Epoch(3), Optional.of(MASTER))
        .detached(new Epoch(2))
        .ring(4, Optional.of(ARBITER));
  }
}
