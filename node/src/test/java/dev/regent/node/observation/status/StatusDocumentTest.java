package dev.regent.node.observation.status;

import static dev.regent.node.observation.status.Statuses.COPY_OF_S;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.text.PlainJson;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StatusDocumentTest {

  @Test
  void theFormerKeyMandateDuplicatesTheClusterState() {
    JsonNode document = Statuses.document(Statuses.primary(true));

    assertThat(document.at("/mandate/epoch").asInt()).isEqualTo(2);
    assertThat(document.get("mandate")).isEqualTo(document.get("clusterState"));
  }

  @Test
  void theDocumentOfAHealthyClusterHasTheExpectedContent() {
    ObjectNode document =
        Statuses.document(Statuses.primary(true), Statuses.standby(COPY_OF_S), Statuses.arbiter());
    document.remove("mandate"); // This key duplicates clusterState.

    assertThat(document.toPrettyString().replace(" : ", ": "))
        .isEqualTo(
            """
            {
              "cluster": "regent",
              "answeredBy": "p",
              "leaseMillis": 900,
              "clusterState": {
                "epoch": 2,
                "revision": 3,
                "primary": "p",
                "primaryCopy": "00000000000000aa",
                "inSync": [ {
                  "member": "s",
                  "copy": "00000000000000bb"
                } ],
                "witnesses": [ "a", "p", "s" ],
                "acks": 1,
                "systemId": "7000000000000000001",
                "timeline": 2,
                "paused": false,
                "members": "as configured",
                "formerData": [ ],
                "restored": false
              },
              "members": [ {
                "member": "p",
                "host": "127.0.0.1",
                "address": "127.0.0.1:7355",
                "managementPort": 7626,
                "page": "127.0.0.1:7626",
                "postgresPort": 5432,
                "site": "",
                "leaving": false,
                "nosync": false,
                "role": "primary",
                "phase": "leading",
                "reachable": true,
                "ready": true,
                "silentMillis": null,
                "epoch": 2,
                "promise": 2,
                "timeline": 2,
                "lsn": "0/3000148",
                "lagBytes": null,
                "delayMicros": null,
                "inSync": false,
                "leaseLeftMillis": 840,
                "fence": {
                  "kind": "nftables",
                  "open": true,
                  "movedMillisAgo": 2000,
                  "note": "clients of this host",
                  "holdsSessions": false
                },
                "portState": null,
                "cutOffFrom": [ ],
                "unreachable": [ ],
                "postgres": "17.9",
                "synchronousCommit": "remote_apply",
                "starts": 1,
                "copy": "00000000000000aa",
                "lastBackup": "2026-12-20T15:04:05Z",
                "slots": [ ],
                "trouble": null,
                "loss": null,
                "replayDelayMillis": null,
                "upstream": null,
                "phaseCode": "ACCEPTING_CLIENTS",
                "findings": [ ],
                "nearMisses": null,
                "cache": null,
                "longerLease": null,
                "manualFailover": false,
                "waitingFor": null,
                "replay": null,
                "savedWal": [ ]
              }, {
                "member": "s",
                "host": "127.0.0.2",
                "address": "127.0.0.2:7355",
                "managementPort": 7626,
                "page": "127.0.0.2:7626",
                "postgresPort": 5432,
                "site": "",
                "leaving": false,
                "nosync": false,
                "role": "standby",
                "phase": "following p",
                "reachable": true,
                "ready": true,
                "silentMillis": null,
                "epoch": 2,
                "promise": 2,
                "timeline": 2,
                "lsn": "0/3000100",
                "lagBytes": 72,
                "delayMicros": 1400,
                "inSync": true,
                "leaseLeftMillis": 0,
                "fence": {
                  "kind": "nftables",
                  "open": false,
                  "movedMillisAgo": 5000,
                  "note": "clients of this host",
                  "holdsSessions": false
                },
                "portState": null,
                "cutOffFrom": [ ],
                "unreachable": [ ],
                "postgres": "17.9",
                "synchronousCommit": "remote_apply",
                "starts": 1,
                "copy": "00000000000000bb",
                "lastBackup": null,
                "slots": [ ],
                "trouble": null,
                "loss": null,
                "replayDelayMillis": null,
                "upstream": null,
                "phaseCode": "FOLLOWING",
                "findings": [ ],
                "nearMisses": null,
                "cache": null,
                "longerLease": null,
                "manualFailover": false,
                "waitingFor": null,
                "replay": null,
                "savedWal": [ ]
              }, {
                "member": "a",
                "host": "127.0.0.3",
                "address": "127.0.0.3:7355",
                "managementPort": 7626,
                "page": "127.0.0.3:7626",
                "postgresPort": null,
                "site": "",
                "leaving": false,
                "nosync": false,
                "role": "arbiter",
                "phase": "voting",
                "reachable": true,
                "ready": true,
                "silentMillis": null,
                "epoch": 1,
                "promise": 2,
                "timeline": null,
                "lsn": null,
                "lagBytes": null,
                "delayMicros": null,
                "inSync": false,
                "leaseLeftMillis": 0,
                "fence": {
                  "kind": "none",
                  "open": false,
                  "movedMillisAgo": 0,
                  "note": "",
                  "holdsSessions": false
                },
                "portState": null,
                "cutOffFrom": [ ],
                "unreachable": [ ],
                "postgres": "",
                "synchronousCommit": "",
                "starts": 0,
                "copy": null,
                "lastBackup": null,
                "slots": [ ],
                "trouble": null,
                "loss": null,
                "replayDelayMillis": null,
                "upstream": null,
                "phaseCode": "VOTING",
                "findings": [ ],
                "nearMisses": null,
                "cache": null,
                "longerLease": null,
                "manualFailover": false,
                "waitingFor": null,
                "replay": null,
                "savedWal": [ ]
              } ],
              "summary": [ {
                "title": "Primary",
                "text": "p, accepts clients",
                "tone": "good",
                "code": null
              }, {
                "title": "Commits",
                "text": "safe, each waits for s",
                "tone": "good",
                "code": null
              }, {
                "title": "If it fails",
                "text": "s takes over in about 1 s; no commit is lost",
                "tone": "good",
                "code": null
              } ],
              "findings": [ ],
              "backups": null,
              "backupSummary": null,
              "waitingFor": null,
              "failoverMillis": 1100
            }\
            """);
  }

  /** Commands, demo and tests read what members write. */
  @Test
  void theDocumentSurvivesARoundTrip() throws Exception {
    ClusterStatus status = Statuses.status(Statuses.primary(true), Statuses.standby(COPY_OF_S));

    assertThat(
            PlainJson.read(
                PlainJson.mapper(), StatusDocument.json(status).toString(), ClusterStatus.class))
        .isEqualTo(status);
  }

  /** The first release had fewer keys, and a server that is not a member may send none. */
  @Test
  void missingFieldsAreReadAsUnknown() throws Exception {
    ClusterStatus status =
        PlainJson.mapper().readValue("{\"members\": [{\"new\": 1}]}", ClusterStatus.class);

    assertThat(status.clusterState()).isEmpty();
    assertThat(status.members().getFirst().copy()).isEmpty();
  }

  @Test
  void anUnreachableMemberIsShownWithItsRecordedState() {
    JsonNode silent = Statuses.document(Statuses.primary(true)).at("/members/1");

    assertThat(silent.get("reachable").booleanValue()).isFalse();
    assertThat(silent.get("ready").booleanValue()).isFalse();
    assertThat(silent.get("inSync").booleanValue()).as("its copy is recorded").isTrue();
    assertThat(silent.get("lagBytes").longValue()).isEqualTo(72);
    assertThat(silent.get("lsn").isNull()).isTrue();
  }

  @Test
  void everyMemberHasEveryKey() {
    JsonNode members = Statuses.document(Statuses.primary(true)).get("members");

    assertThat(members.get(1).fieldNames())
        .toIterable()
        .containsExactlyElementsOf(() -> members.get(0).fieldNames());
  }

  @Test
  void anotherCopyThanTheRecordedOneIsNotInSync() {
    JsonNode document =
        Statuses.document(Statuses.primary(true), Statuses.standby("00000000000000cc"));

    assertThat(document.at("/members/1/inSync").booleanValue()).isFalse();
  }

  @Test
  void recordedMembersAreListedAndLeavingOnesAreMarked() {
    CurrentMembers currentMembers = Statuses.currentMembers(Statuses.settings(7626));
    Member arbiter = currentMembers.member(Statuses.A).orElseThrow();
    MemberList memberList =
        new MemberList(
            List.of(currentMembers.member(Statuses.P).orElseThrow(), arbiter.asLeaving()));
    currentMembers.setMembers(memberList);
    MemberStatus primary = Statuses.primary(true);

    ClusterStatus status =
        StatusDocument.of(
            Statuses.settings(7626), currentMembers, Statuses.answers(List.of(primary)));

    assertThat(status.members()).extracting(MemberRow::member).containsExactly("p", "a");
    assertThat(status.members()).extracting(MemberRow::leaving).containsExactly(false, true);
  }

  @Test
  void aRemovedMemberIsNotReportedAsUnreachable() {
    MemberStatus primary =
        MemberStatusBuilder.from(Statuses.primary(true))
            .unreachable(Set.of(Statuses.A, new MemberId("removed")))
            .build();

    assertThat(Statuses.status(primary).members().getFirst().unreachable()).contains(List.of("a"));
  }

  @Test
  void thisNodeAppearsThoughItIsNoMember() {
    CurrentMembers currentMembers = Statuses.currentMembers(Statuses.settings(7626));
    currentMembers.setMembers(currentMembers.memberList().without(Statuses.P));

    ClusterStatus status =
        StatusDocument.of(Statuses.settings(7626), currentMembers, Statuses.answers(List.of()));

    assertThat(status.answeredBy()).isEqualTo("p");
    assertThat(status.members()).extracting(MemberRow::member).containsExactly("s", "a", "p");
  }

  @Test
  void allMembersAreListedAsUnreachableIfNoneAnswers() {
    JsonNode document = Statuses.document();

    assertThat(document.get("clusterState").isNull()).isTrue();
    assertThat(document.get("members").findValuesAsText("reachable"))
        .containsExactly("false", "false", "false");
  }
}
