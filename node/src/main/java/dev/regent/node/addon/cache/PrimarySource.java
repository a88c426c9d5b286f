package dev.regent.node.addon.cache;

import dev.regent.node.api.MemberContext;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.status.CacheStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Finds the primary's hot set through the cluster's status, and fetches it over SQL. */
final class PrimarySource implements StandbyWork.Source {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final MemberContext member;
  private final Sessions sessions;
  private Optional<MemberRow> primary = Optional.empty();

  PrimarySource(MemberContext member, Sessions sessions) {
    this.member = member;
    this.sessions = sessions;
  }

  @Override
  public long version() throws InterruptedException, ExecutionException {
    ClusterStatus cluster = member.clusterStatus().toCompletableFuture().get();
    boolean mayTakeOver =
        cluster
            .member(member.settings().me().name().name())
            .filter(me -> !cluster.isRemote(me) && !me.nosync() && me.replayDelayMillis().isEmpty())
            .isPresent();
    primary = cluster.servingPrimary().filter(row -> mayTakeOver);
    return primary.flatMap(MemberRow::cache).map(CacheStatus::version).orElse(0L);
  }

  @Override
  public HotSet fetch() throws SQLException, IOException {
    MemberRow row = primary.orElseThrow();
    Upstream server =
        new Upstream(new MemberId(row.member()), row.host(), row.postgresPort().orElseThrow());
    try (Session session = sessions.rewind(server, Sessions.MAINTENANCE_NAME, TIMEOUT)) {
      RemoteFiles files = new RemoteFiles(session);
      List<byte[]> chunks = new ArrayList<>();
      do {
        chunks.add(files.chunk(HotSet.FILE, files.sent()));
      } while (chunks.getLast().length == RemoteFiles.CHUNK && files.sent() < HotSet.MAX_BYTES);
      return new HotSet(chunks);
    }
  }

  @Override
  public long budgetBytes() throws IOException {
    return MemoryBudget.bytes(Path.of("/"));
  }
}
