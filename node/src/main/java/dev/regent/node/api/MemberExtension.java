package dev.regent.node.api;

import com.typesafe.config.Config;
import dev.regent.core.decision.state.Effect;
import dev.regent.node.jobs.PeriodicJob;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.OperatorCommand;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.server.Route;

/** An add-on's part of one running member. No method may block. */
public interface MemberExtension {
  /** Contributes nothing. */
  MemberExtension NONE = new MemberExtension() {};

  /**
   * Returns HTTP routes. As for all of Regent's routes, requests that change something need the
   * operator's credentials, and {@code management.reading} decides who may read.
   */
  default List<Route> routes() {
    return List.of();
  }

  /** Returns HTTP routes that need no authentication, like the health checks. */
  default List<Route> openRoutes() {
    return List.of();
  }

  /** Returns checks for {@code regent doctor}. */
  default List<Check> checks() {
    return List.of();
  }

  /** Registers Prometheus metrics. Their callbacks must not block. */
  default void registerMetrics(PrometheusRegistry registry) {}

  /** Returns the member's status with the add-on's fields and findings. */
  default MemberStatus describe(MemberStatus status) {
    return status;
  }

  /** Returns the background jobs. Each becomes a supervised actor of the member. */
  default List<PeriodicJob.Plan> backgroundJobs() {
    return List.of();
  }

  /**
   * Throws a {@code SettingsException} if {@code regent reload} must reject this configuration
   * because of a file that it names. Unlike the other methods, this one may read files.
   */
  default void checkReload(Config next) {}

  /**
   * Checks a command that this member has received, before it is forwarded. Returns why the command
   * must be rejected; empty if it may proceed. Must complete within a few seconds.
   */
  default CompletionStage<Optional<String>> objection(OperatorCommand command) {
    return CompletableFuture.completedStage(Optional.empty());
  }

  /**
   * Carries out an instruction of the failover policy. Returns empty if the instruction is meant
   * for another add-on.
   */
  default Optional<Answer> answer(Effect.ToAddOn effect) {
    return Optional.empty();
  }

  /**
   * Returns the add-on's part of PostgreSQL's life cycle. Called once, and only on a data member.
   */
  default ServerExtension server() {
    return ServerExtension.NONE;
  }
}
