package dev.regent.node.http.health;

import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.onComplete;
import static org.apache.pekko.http.javadsl.server.Directives.path;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.regent.node.http.JsonResponse;
import dev.regent.node.observation.report.Observation;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.text.PlainJson;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * Patroni's read-only {@code /patroni} and {@code /cluster}, for existing monitoring tools.
 *
 * @see <a href="https://patroni.readthedocs.io/en/latest/rest_api.html">Patroni's REST API</a>
 */
public final class PatroniRoutes {
  /**
   * The Patroni version that Regent reports. Tools such as check-patroni use it to decide how to
   * interpret the member states.
   */
  private static final String API_VERSION = "4.0.0";

  private PatroniRoutes() {}

  /** Describes this member, from memory. */
  public static Route member(String cluster, Supplier<Observation> member) {
    return path(
        "patroni",
        () -> get(() -> JsonResponse.of(StatusCodes.OK, document(cluster, member.get()))));
  }

  /** Describes all data members. Patroni has no arbiters, so they are left out. */
  public static Route cluster(Supplier<CompletionStage<ClusterStatus>> status) {
    return path(
        "cluster",
        () ->
            get(
                () ->
                    onComplete(
                        status.get(),
                        answer ->
                            answer.isSuccess()
                                ? JsonResponse.of(StatusCodes.OK, document(answer.get()))
                                : JsonResponse.of(
                                    StatusCodes.SERVICE_UNAVAILABLE,
                                    PlainJson.NODES
                                        .objectNode()
                                        .put(
                                            "error",
                                            "this member cannot report the cluster's status: ask another member")))));
  }

  private static ObjectNode document(String cluster, Observation member) {
    ObjectNode document = HealthRoutes.document(member);
    if (member.status().clusterState().filter(state -> state.paused()).isPresent()) {
      document.put("pause", true);
    }
    document
        .putObject("patroni")
        .put("version", API_VERSION)
        .put("scope", cluster)
        .put("name", member.status().member().name());
    return document;
  }

  private static ObjectNode document(ClusterStatus status) {
    ObjectNode document = PlainJson.NODES.objectNode();
    ArrayNode members = document.putArray("members");
    String primary = status.clusterState().map(ClusterStatus.RecordedState::primary).orElse("");
    for (MemberRow row : status.members()) {
      if (row.postgresPort().isPresent()) {
        members.add(entry(row, row.isPrimary() && row.member().equals(primary)));
      }
    }
    if (status.clusterState().filter(ClusterStatus.RecordedState::paused).isPresent()) {
      document.put("pause", true);
    }
    return document.put("scope", status.cluster());
  }

  private static ObjectNode entry(MemberRow row, boolean isLeader) {
    boolean isSynchronous = row.isStandby() && row.inSync();
    ObjectNode entry =
        PlainJson.NODES
            .objectNode()
            .put("name", row.member())
            .put("role", isLeader ? "leader" : isSynchronous ? "sync_standby" : "replica")
            .put("state", state(row))
            .put(
                "api_url",
                "http://%s/patroni".formatted(MemberRow.address(row.host(), row.managementPort())))
            .put("host", row.host())
            .put("port", row.postgresPort().orElseThrow());
    entry.put("timeline", row.timeline().orElse(0)); // check-patroni fails without this key.
    if (!isLeader) {
      row.lagBytes()
          .ifPresentOrElse(lag -> entry.put("lag", lag), () -> entry.put("lag", "unknown"));
    }
    return entry;
  }

  /**
   * Returns Patroni's name for the member's state. A primary that blocks clients is reported as
   * "starting", because monitoring tools would treat "running" as healthy.
   */
  private static String state(MemberRow row) {
    return switch (row.phaseCode()) {
      case ACCEPTING_CLIENTS, DEGRADED, HANDING_OVER, WAITING_FOR_PRIMARY, CANDIDATE, UNKNOWN ->
          "running";
      case FOLLOWING -> {
        if (row.upstream().filter(PostgresSettings.Remote.ARCHIVE::equals).isPresent()) {
          yield "in archive recovery";
        }
        yield row.lagBytes().isPresent() ? "streaming" : "running";
      }
      case CLONING -> "creating replica";
      case DEMOTING, STOPPING -> "stopping";
      case NO_DATA, POSTGRES_DOWN, UNREACHABLE -> "stopped";
      case STARTING,
          VOTING,
          POSTGRES_STARTING,
          REWINDING,
          ELECTED,
          DETACHING,
          PROMOTING,
          BLOCKING_CLIENTS,
          UPGRADING,
          ROLLING_BACK ->
          "starting";
    };
  }
}
