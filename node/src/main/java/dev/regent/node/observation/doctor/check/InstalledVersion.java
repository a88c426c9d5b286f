package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.instance.api.Diagnostics;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;

/** Finds a server that has not been restarted since its programs were updated. */
public record InstalledVersion(Diagnostics postgres) implements Check {
  @Override
  public List<Finding> findings() {
    return postgres.pendingUpdate().toCompletableFuture().join().stream()
        .map(
            update ->
                Finding.warning(
                        ProblemCode.POSTGRES_OUTDATED,
                        ("PostgreSQL %s is running, but %s is installed, so the server lacks its fixes"
                                + " and may fail to load extensions")
                            .formatted(update.running(), update.installed()),
                        "restart the servers in turn when clients can tolerate a switchover")
                    .withCommand("regent restart --pending"))
        .toList();
  }
}
