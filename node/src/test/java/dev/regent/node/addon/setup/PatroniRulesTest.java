package dev.regent.node.addon.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.patroni.Equivalents;
import dev.regent.node.addon.setup.patroni.Obstacles;
import dev.regent.node.addon.setup.patroni.PatroniAgent;
import dev.regent.node.addon.setup.patroni.PatroniCluster;
import dev.regent.node.addon.setup.patroni.ReturnChecks;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a server may move between Patroni and Regent, and how Patroni's settings translate. */
class PatroniRulesTest {
  /** A paused and healthy cluster, as its leader sees it. */
  private static final String VIEW =
      """
      {"leader": "DB_1.example.org", "systemId": "7", "dynamic": {"pause": true},
       "settings": {"name": "DB_1.example.org", "scope": "17/main", "restapi": {"listen": "[::]:8009"},
         "postgresql": {"listen": "*:5432", "data_dir": "/srv/data", "use_slots": true, "authentication": {
           "replication": {"username": "replicator", "password": "secret"},
           "rewind": {"username": "rewinder", "password": "other"}, "superuser": {"username": "postgres", "password": null}}}},
       "members": [
         {"name": "2", "host": "192.0.2.2", "api": "http://192.0.2.2:8009/patroni", "tags": {},
          "status": {"patroni": {}, "pause": true, "role": "replica"}},
         {"name": "DB_1.example.org", "host": "192.0.2.1", "api": "http://192.0.2.1:8009/patroni", "tags": {},
          "status": {"patroni": {}, "pause": true, "role": "primary",
            "replication": [{"application_name": "2", "state": "streaming", "sync_state": "async"}]}}]}""";

  private static final PatroniAgent AGENT =
      new PatroniAgent("patroni", Path.of("/patroni.yml"), "python3", Map.of());

  private final ObjectMapper json = new ObjectMapper();
  private PatroniCluster cluster;
  private Obstacles obstacles;

  @BeforeEach
  void read(@TempDir Path root) throws IOException {
    cluster = new PatroniCluster(json.readTree(VIEW));
    List<ListedMember> members = new Equivalents(cluster).members();
    obstacles = new Obstacles(AGENT, cluster, members, new FakeMachine(root, "192.0.2.1"));
  }

  private void set(String pointer, String value) throws IOException {
    int last = pointer.lastIndexOf('/');
    ((ObjectNode) cluster.json().at(pointer.substring(0, last)))
        .set(pointer.substring(last + 1), json.readTree(value));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /dynamic/standby_cluster                | {"host": "a"} | standby cluster
          /settings/citus                         | {"group": 0}  | Citus
          /settings/raft                          | {"a": 1}      | Raft
          /settings/postgresql/pg_hba_replica     | ["a"]         | follow the role
          /members/0/port                         | 5433          | same port
          /members/0/host                         | "192.0.2.9"   | is not a data member
          /members/0/status                       | null          | does not answer
          /members/0/status/pending_restart       | true          | restart --pending
          /members/1/status/replication           | []            | does not stream
          /members/1/status/role                  | "replica"     | no running leader
          /settings/name                          | "2"           | run this command on DB_1
          """)
  void theCheckNamesEachObstacle(String pointer, String value, String text) throws IOException {
    assertThat(obstacles.ofCluster()).isEmpty();
    set(pointer, value);
    assertThat(obstacles.ofCluster()).singleElement().asString().contains(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          /dynamic/pause                             | false    | pause --wait
          /members/1/status/pause                    | false    | pause --wait
          /dynamic/synchronous_mode                  | "quorum" | synchronous_mode=false
          /members/1/status/replication/0/sync_state | "sync"   | still has synchronous
          /members/1/status/replication/0/state      | "backup" | does not stream
          /members/1/status                          | null     | no running leader
          """)
  void aReplicaJoinsOnlyIfThatNeitherPromotesNorBlocks(String pointer, String value, String text)
      throws IOException {
    set("/settings/name", "\"2\"");
    assertThat(obstacles.ofJoin(false)).isEmpty();
    set(pointer, value);
    assertThat(obstacles.ofJoin(false)).singleElement().asString().contains(text);
  }

  @Test
  void theLeaderJoinsLastAndOnlyWithTheFirstMembersBundle() throws IOException {
    assertThat(obstacles.ofJoin(true)).singleElement().asString().contains("still runs on 2");
    set("/members/0/status", "null");
    assertThat(obstacles.ofJoin(true)).isEmpty();
    assertThat(obstacles.ofJoin(false)).singleElement().asString().contains("for a replica");
  }

  @Test
  void namesSettingsTagsAndPasswordsAreTranslated() throws IOException {
    set("/dynamic", "{\"synchronous_mode\": true, \"synchronous_node_count\": 2}");
    set("/members/0/tags", "{\"nofailover\": true, \"noloadbalance\": true}");
    set("/members/1/tags", "{\"failover_priority\": 5}");
    Equivalents equivalents = new Equivalents(cluster);

    assertThat(equivalents.clusterName()).isEqualTo("17-main");
    assertThat(equivalents.members()).map(ListedMember::name).containsExactly("db-1", "pg-2");
    assertThat(cluster.members())
        .map(equivalents::attributes)
        .containsExactly(", priority = 5", ", nofailover = true");
    assertThat(equivalents.settings())
        .containsExactly(
            "regent.management.health-port = 8009",
            "regent.replication.confirmations = 2",
            "regent.replication.synchronous-commit = on");
    assertThat(equivalents.secrets()).isEqualTo(Map.of("replicator", "secret\n"));
    assertThat(equivalents.losses()).singleElement().asString().contains("noloadbalance");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {"failover_priority": -1} | false | false
          {"failover_priority": 0}  | false | false
          {"sync_priority": 0}      | true  | false
          {"nosync": true}          | true  | false
          {"nosync": true}          | false | true
          {}                        | true  | true
          """)
  void aReplicaMayBePromotedIfPatroniWouldPromoteIt(
      String tags, String isSynchronous, boolean mayBePromoted) throws IOException {
    set("/members/0/tags", tags);
    set("/dynamic/synchronous_mode", isSynchronous);
    Equivalents equivalents = new Equivalents(cluster);

    assertThat(equivalents.attributes(cluster.members().getLast()).isEmpty())
        .isEqualTo(mayBePromoted);
    assertThat(equivalents.notes().toString().contains("cannot fail over"))
        .isNotEqualTo(mayBePromoted);
  }

  @ParameterizedTest
  @CsvSource({
    "/settings/postgresql/pre_promote, pre_promote",
    "/settings/postgresql/before_stop, before_stop",
    "/settings/restapi/certfile, certificate"
  })
  void scriptsAndCertificatesThatStopWorkingMustBeAccepted(String pointer, String text)
      throws IOException {
    set(pointer, "\"/etc/file\"");

    assertThat(new Equivalents(cluster).losses()).singleElement().asString().contains(text);
  }

  @Test
  void theReturnNamesTheSlotsThatPatroniWouldDropOrCreateAgain() throws IOException {
    set("/settings/postgresql/parameters", "{\"wal_level\": \"logical\"}");
    set("/dynamic/slots", "{\"lost\": {\"plugin\": \"pgoutput\"}, \"kept\": {}, \"gone\": {}}");
    set("/dynamic/ignore_slots", "[{\"plugin\": \"wal2json\"}]");
    String slots =
        """
        [{"name": "kept", "type": "physical"}, {"name": "walbox", "type": "physical"},
         {"name": "ignored", "type": "logical", "plugin": "wal2json"}]""";

    List<String> found = new ReturnChecks(AGENT, cluster).ofSlots(json.readTree(slots), 1);

    assertThat(found).hasSize(2);
    assertThat(found.getFirst())
        .contains("drop the slots walbox:")
        .endsWith("--set 'ignore_slots=[{\"plugin\":\"wal2json\"},{\"name\":\"walbox\"}]'");
    assertThat(found.getLast()).endsWith("--set slots.lost=null");
    assertThat(new ReturnChecks(AGENT, cluster).lostSlots(json.readTree(slots)))
        .containsExactly("lost", "gone");
  }

  @Test
  void thePrimaryReturnsBeforeAnyStandbyAndNeverBesideAnotherLeader() throws IOException {
    ReturnChecks checks = new ReturnChecks(AGENT, cluster);
    assertThat(checks.ofLeader(true)).isEmpty();
    assertThat(checks.ofLeader(false)).as("its own lock has not expired yet").isNotEmpty();

    set("/settings/name", "\"2\"");
    assertThat(checks.ofLeader(true)).isNotEmpty();
    assertThat(checks.ofLeader(false)).isEmpty();

    set("/members/1/status", "null");
    assertThat(checks.ofLeader(false)).isNotEmpty();
    set("/leader", "null");
    assertThat(checks.ofLeader(true)).isEmpty();
    assertThat(checks.ofLeader(false)).isNotEmpty();
  }

  @Test
  void theReturnWaitsForWhatHasChangedUnderRegent() {
    List<String> found =
        new ReturnChecks(AGENT, cluster)
            .ofDatabase(Path.of("/srv/moved"), Map.of("replicator", "rotated\n"));

    assertThat(String.join("\n", found))
        .contains("set data_dir", "upgraded or replaced", "password replicator has changed")
        .doesNotContain("rotated", "secret");
  }

  @ParameterizedTest
  @CsvSource({"true, true, false", "false, true, true", "false, false, false"})
  void thePrimaryReturnsOnlyOnceTheOthersAreNoMajority(
      boolean arbiterRuns, boolean machineIsUp, boolean mayReturn) throws IOException {
    String status =
        """
        {"answeredBy": "a", "clusterState": {"witnesses": ["a", "b", "c"]}, "members": [
          {"member": "a", "reachable": true}, {"member": "b", "reachable": true},
          {"member": "c", "reachable": %s}, {"member": "remote", "reachable": true}]}"""
            .formatted(arbiterRuns);

    List<String> found =
        ReturnChecks.ofMajority(
            PlainJson.mapper().readValue(status, ClusterStatus.class), row -> machineIsUp);

    assertThat(found.isEmpty()).isEqualTo(mayReturn);
  }

  @Test
  void theWarningAboutUnknownBackupsIsAnnounced() throws IOException {
    assertThat(new Equivalents(cluster).notes()).noneMatch(it -> it.contains("BACKUP_OVERDUE"));
    set("/settings/postgresql/parameters", "{\"archive_command\": \"true\"}");
    assertThat(new Equivalents(cluster).notes()).anyMatch(it -> it.contains("BACKUP_OVERDUE"));
  }

  @ParameterizedTest
  @CsvSource({"archive_cleanup_command", "recovery_end_command"})
  void aCommandThatOnlyReplicasRunIsAnnounced(String name) throws IOException {
    assertThat(new Equivalents(cluster).notes()).noneMatch(it -> it.contains(name));
    set("/settings/postgresql/recovery_conf", "{\"%s\": \"true\"}".formatted(name));
    assertThat(new Equivalents(cluster).notes()).anyMatch(it -> it.contains(name));
  }
}
