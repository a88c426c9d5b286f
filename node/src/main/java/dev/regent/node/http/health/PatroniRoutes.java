package dev.regent.node.http.health;

import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.onComplete;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.path;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import dev.regent.core.report.Observation;
import dev.regent.node.api.JsonResponse;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;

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

  /**
   * Describes this member.
   *
   * @param postgres runs a query; returns no rows if this member has no running PostgreSQL
   */
  public static Route member(
      String cluster,
      Supplier<Observation> member,
      Function<String, CompletionStage<List<List<String>>>> postgres) {
    ServerDetails details = new ServerDetails(postgres);
    return path(
        "patroni",
        () ->
            get(
                () ->
                    onSuccess(
                        details.get(),
                        values ->
                            JsonResponse.of(
                                StatusCodes.OK, document(cluster, member.get(), values)))));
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
                                : JsonResponse.unavailable(
                                    "this member cannot report the cluster's status: ask another member"))));
  }

  record Patroni(String version, String scope, String name) {}

  record Node(
      @JsonUnwrapped MemberDocument member,
      @JsonInclude(Include.NON_DEFAULT) boolean pause,
      @JsonInclude(Include.NON_DEFAULT) @JsonProperty("pending_restart") boolean pendingRestart,
      @JsonInclude(Include.NON_NULL) ServerDetails.@Nullable Xlog xlog,
      Patroni patroni) {}

  record Cluster(
      List<Entry> members, @JsonInclude(Include.NON_DEFAULT) boolean pause, String scope) {}

  /**
   * One member in {@code /cluster}.
   *
   * @param timeline the member's timeline, or 0 if it is unknown. The key is never omitted, because
   *     check-patroni fails without it
   * @param lag the replication lag in bytes, or "unknown"; empty for the primary
   */
  @JsonInclude(Include.NON_ABSENT)
  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Entry(
      String name,
      String role,
      String state,
      String apiUrl,
      String host,
      int port,
      int timeline,
      Optional<Object> lag) {}

  private static Node document(
      String cluster, Observation member, Optional<ServerDetails.Values> details) {
    return new Node(
        MemberDocument.of(member),
        member.status().clusterState().filter(state -> state.paused()).isPresent(),
        details.filter(ServerDetails.Values::pendingRestart).isPresent(),
        details.map(ServerDetails.Values::xlog).orElse(null),
        new Patroni(API_VERSION, cluster, member.status().member().name()));
  }

  private static Cluster document(ClusterStatus status) {
    String primary = status.clusterState().map(ClusterStatus.RecordedState::primary).orElse("");
    return new Cluster(
        status.members().stream()
            .filter(row -> row.postgresPort().isPresent())
            .map(row -> entry(row, row.isPrimary() && row.member().equals(primary)))
            .toList(),
        status.clusterState().filter(ClusterStatus.RecordedState::paused).isPresent(),
        status.cluster());
  }

  private static Entry entry(MemberRow row, boolean isLeader) {
    boolean isSynchronous = row.isStandby() && row.inSync();
    Object lag = row.lagBytes().isPresent() ? row.lagBytes().get() : "unknown";
    return new Entry(
        row.member(),
        isLeader ? "leader" : isSynchronous ? "sync_standby" : "replica",
        state(row),
        "http://%s/patroni".formatted(MemberRow.address(row.host(), row.managementPort())),
        row.host(),
        row.postgresPort().orElseThrow(),
        row.timeline().orElse(0),
        isLeader ? Optional.empty() : Optional.of(lag));
  }

  /**
   * Returns Patroni's name for the member's state. A primary that blocks clients is reported as
   * "starting", because monitoring tools would treat "running" as healthy.
   */
  private static String state(MemberRow row) {
    return switch (row.phaseCode()) {
      case ACCEPTING_CLIENTS,
          DEGRADED,
          HANDING_OVER,
          WAITING_FOR_PRIMARY,
          AWAITING_FAILOVER,
          CANDIDATE,
          UNKNOWN ->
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
