package dev.regent.docker;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the tests' cluster, or skips the tests if no Docker engine answers. The tests share one
 * cluster, and a failed test causes a new one. The property {@code regent.containers} is {@code
 * auto} by default; {@code true} makes a missing engine a failure, and {@code false} skips the
 * tests.
 */
final class Engine
    implements ExecutionCondition,
        ParameterResolver,
        TestExecutionExceptionHandler,
        LifecycleMethodExecutionExceptionHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Engine.class);
  private static final String PROPERTY = "regent.containers";
  private static final String WHAT = "the container tests (failover on a real PostgreSQL)";
  private static final Duration BUILD = Duration.ofMinutes(15);
  private static final Duration ANSWER = Duration.ofSeconds(20);

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (context.getTestMethod().isPresent()) {
      return ConditionEvaluationResult.enabled("its class is");
    }
    return store(context)
        .getOrComputeIfAbsent(PROPERTY, key -> Answer.found(), Answer.class)
        .result();
  }

  /** Whether the engine can be used; if not, why. */
  private record Answer(Optional<String> obstacle) {
    static Answer found() {
      String wanted = System.getProperty(PROPERTY, "auto");
      Optional<String> obstacle =
          wanted.equals("false") ? Optional.of(PROPERTY + "=false") : obstacleHere();
      if (obstacle.isPresent() && wanted.equals("true")) {
        throw new IllegalStateException(PROPERTY + "=true, but " + obstacle.get());
      }
      obstacle.ifPresent(why -> LOG.warn("SKIPPED: {}: {}", WHAT, why));
      return new Answer(obstacle);
    }

    private static Optional<String> obstacleHere() {
      try {
        Program.Result version =
            Program.docker(ANSWER, "", "version", "--format", "{{.Server.Version}}");
        if (!version.succeeded()) {
          return Optional.of("no Docker engine answers: " + firstLine(version.errors()));
        }
        return Program.docker(ANSWER, "", "network", "inspect", "regent_regent").succeeded()
            ? Optional.of("the cluster itself is on this engine: end it with docker compose down")
            : Optional.empty();
      } catch (UncheckedIOException e) {
        return Optional.of("there is no command docker");
      }
    }

    private static String firstLine(String text) {
      return text.lines().findFirst().orElse("it says nothing");
    }

    ConditionEvaluationResult result() {
      return obstacle
          .map(why -> ConditionEvaluationResult.disabled("SKIPPED: " + WHAT + ": " + why))
          .orElse(ConditionEvaluationResult.enabled("a Docker engine is free"));
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == ContainerCluster.class;
  }

  @Override
  public ContainerCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return lent(context).cluster();
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure) {
    throw explained(context, failure);
  }

  @Override
  public void handleBeforeAllMethodExecutionException(ExtensionContext context, Throwable failure) {
    throw explained(context, failure);
  }

  @Override
  public void handleAfterAllMethodExecutionException(ExtensionContext context, Throwable failure) {
    throw explained(context, failure);
  }

  /** Adds the members' logs to a failure, because CI may keep only the end of its output. */
  private static AssertionError explained(ExtensionContext context, Throwable failure) {
    String name = context.getRequiredTestClass().getSimpleName() + "." + context.getDisplayName();
    Path file = Output.file("logs", name.replaceAll("[^A-Za-z0-9.]+", "-") + ".log");
    ContainerCluster cluster = lent(context).cluster();
    cluster.keepLogs(file);
    cluster.preventReuse();
    return new AssertionError(
        "%s%nall that the members said is in %s%n%s: %s"
            .formatted(cluster.lastLines(), file, name, failure.getMessage()),
        failure);
  }

  private static Lent lent(ExtensionContext context) {
    return store(context).getOrComputeIfAbsent(Lent.class, key -> Lent.prepare(), Lent.class);
  }

  private static Store store(ExtensionContext context) {
    return context.getRoot().getStore(Namespace.create(Engine.class));
  }

  /** The one cluster; it is stopped after the last test. */
  private record Lent(ContainerCluster cluster, FileChannel lock) implements AutoCloseable {
    static Lent prepare() {
      FileChannel lock = awaitOtherCheckouts();
      // Rebuild the image, so that it has the current source. Without changes this takes seconds.
      new Compose(Profile.NONE, Duration.ZERO).run("", BUILD, "build").orFail();
      return new Lent(new ContainerCluster(), lock);
    }

    /** The tests of all checkouts use the same containers and ports, whatever TMPDIR is. */
    private static FileChannel awaitOtherCheckouts() {
      Path file =
          Path.of("/tmp", "%s-%s.lock".formatted(Compose.PROJECT, System.getProperty("user.name")));
      try {
        FileChannel lock = FileChannel.open(file, CREATE, WRITE, NOFOLLOW_LINKS);
        if (lock.tryLock() == null) {
          LOG.warn("waiting for the container tests of another checkout, which hold {}", file);
          lock.lock();
        }
        return lock;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() throws IOException {
      try (lock) {
        cluster.down();
      }
    }
  }
}
