package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Restores a whole cluster to an earlier time, and undoes the restore. */
@OnPlayground(started = false)
@Area("backup")
final class ClusterRestoreIT {
  private static final String ROWS = "select string_agg(id::text, ',' order by id) from sale";

  @Test
  void aRestoreRemovesLaterCommitsAndAnUndoBringsThemBack(ProcessCluster cluster) throws Exception {
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    archived.sql("create table sale (id int); insert into sale values (1)");
    Instant time = ArchivedCluster.now();
    archived.sql("insert into sale values (2)");
    Member standby = cluster.standby();

    Outcome unconfirmed = archived.run(standby, "restore", "--time", time.toString(), "--json");
    assertThat(unconfirmed.status()).isEqualTo(1);
    assertThat(unconfirmed.err())
        .contains("Its last commit is from", "not confirmed")
        .doesNotContain("did not report", "takes over the backup repository");
    assertThat(archived.query(ROWS)).isEqualTo("1,2");

    Outcome restored = archived.restore(standby, time);
    assertThat(restored.err()).as("the first command's work is reused").doesNotContain("Replaying");
    assertThat(archived.query(ROWS)).isEqualTo("1");
    assertThat(archived.backups()).as("one full backup of each database system").isEqualTo(2);
    for (Member member : cluster.processes().dataMembers()) {
      assertThat(archived.file(member, "data.former")).isDirectory();
    }

    archived.sql("insert into sale values (3)");
    Outcome undone = archived.succeed(standby, "restore", "--undo", "--yes", "--json");
    assertThat(undone.json().path("inSync").asBoolean())
        .as("the undo waits for a standby")
        .isTrue();
    assertThat(archived.query(ROWS)).isEqualTo("1,2");
  }
}
