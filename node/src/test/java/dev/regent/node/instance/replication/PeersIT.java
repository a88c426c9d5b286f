package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The members that may replicate change while the server is running. */
@NeedsPostgres
@Area("postgres")
class PeersIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Upstream THREE = new Upstream(new MemberId("three"), "192.0.2.3", 5432);

  @TempDir Path folder;

  @Test
  void aRemovedMemberStopsStreamingAndAnAddedOneStreams() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      one.ask("slots", one.postgres.runMaintenance());
      assertThat(slots(one)).isEqualTo("regent_three,regent_two");
      removes(one);

      serve(one, two.upstream(), THREE);
      assertThat(slots(one)).isEqualTo("regent_three,regent_two");
      one.awaitStreaming(two);
    }
  }

  @Test
  void blockedAccessStaysBlocked() throws Exception {
    try (TestMember one = TestMember.shutPrimary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      removes(one);
      assertThatThrownBy(() -> one.app("select 1")).hasMessageContaining("pg_hba.conf");
      one.ask("admit", one.postgres.server().admit(true));
      one.app("select 1");
      serve(one, two.upstream());
      one.app("select 1");
      one.awaitStreaming(two);
    }
  }

  @Test
  void nameThatDoesNotResolveKeepsNoOtherMemberFromReplicating() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      removes(one);
      Upstream unknown = new Upstream(new MemberId("four"), "nobody.invalid", 5432);
      serve(one, unknown, two.upstream());
      one.awaitStreaming(two);
    }
  }

  @Test
  void peersThatChangeWhileTheServerIsStoppedApplyAtTheNextStart() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      one.ask("stop", one.postgres.server().stop());
      one.ask("peers", one.postgres.replication().peers(List.of(THREE)));
      one.ask("start", one.postgres.server().start());
      one.ask("slots", one.postgres.runMaintenance());
      assertThat(slots(one)).isEqualTo("regent_three");
      assertThat(addresses(one)).contains("192.0.2.3").doesNotContain("127.0.0.1");
    }
  }

  private static void removes(TestMember one) throws Exception {
    serve(one, THREE);
    String streams = "select count(*) from pg_stat_replication";
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> one.superuserText(streams).equals("0"));
    one.ask("slots", one.postgres.runMaintenance());
    assertThat(slots(one)).isEqualTo("regent_three");
    assertThat(addresses(one)).contains("192.0.2.3").doesNotContain("127.0.0.1");
    assertThatThrownBy(() -> one.sessions().replicator(one.upstream(), TIMEOUT).close())
        .as("its next attempt")
        .hasMessageContaining("pg_hba.conf");
  }

  private static void serve(TestMember member, Upstream... others) {
    member.ask("peers", member.postgres.replication().peers(List.of(others)));
    member.ask("slots", member.postgres.runMaintenance());
  }

  private static String addresses(TestMember member) throws Exception {
    return member.superuserText(
        "select string_agg(address, ',') from pg_hba_file_rules where user_name = '{replicator}'"
            + " and auth_method <> 'reject'");
  }

  private static String slots(TestMember member) throws Exception {
    return member.superuserText(
        "select string_agg(slot_name, ',' order by slot_name) from pg_replication_slots"
            + " where slot_name <> 'regent__rewind'");
  }
}
