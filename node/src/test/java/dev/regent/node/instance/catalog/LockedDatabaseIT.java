package dev.regent.node.instance.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A login that waits for a database keeps its connection slot after the node has given up. */
@NeedsPostgres
@Area("tenants")
class LockedDatabaseIT {
  @TempDir Path folder;

  @Test
  void theDoctorLeavesNoLoginWaiting() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session owner = one.superuser()) {
      owner.run("create database held");
      owner.run("begin; alter database held rename to renamed");
      DatabaseScan scan = new DatabaseScan(one.sessions(), Duration.ofMinutes(2));

      assertThat(scan.findings()).anyMatch(it -> it.problem().contains("held"));
      assertThat(scan.findings()).anyMatch(it -> it.problem().contains("held"));

      assertThat(owner.text("select count(*) from pg_locks where not granted")).isEqualTo("0");
    }
  }
}
