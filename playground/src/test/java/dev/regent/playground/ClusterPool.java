package dev.regent.playground;

import java.nio.file.Files;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides the cluster for a class's tests. They reuse it, because each test leaves it redundant,
 * and a failed test causes a new one. Classes marked as shared also reuse each other's cluster.
 * {@code -Dregent.playground=false} skips all of these tests.
 */
final class ClusterPool
    implements ExecutionCondition, ParameterResolver, AfterTestExecutionCallback, AfterAllCallback {
  private static final String PROPERTY = "regent.playground";

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (System.getProperty(PROPERTY, "true").equals("false")) {
      return ConditionEvaluationResult.disabled("SKIPPED: " + PROPERTY + "=false");
    }
    if (wanted(context).older()
        && !Files.isExecutable(ProcessCluster.OLDER.resolve("pg_upgrade"))) {
      return ConditionEvaluationResult.disabled(
          "SKIPPED: no two versions of PostgreSQL; ./regent test AREA installs them");
    }
    return ConditionEvaluationResult.enabled("a cluster of processes runs on any Linux");
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == ProcessCluster.class;
  }

  @Override
  public ProcessCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    OnPlayground wanted = wanted(context);
    if (lent(context).filter(lent -> !lent.suits(wanted)).isPresent()) {
      takeBack(context);
    }
    return store(context)
        .getOrComputeIfAbsent(Lent.class, key -> Lent.fresh(wanted), Lent.class)
        .cluster();
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    if (context.getExecutionException().isPresent()) {
      lent(context)
          .ifPresent(
              failed -> {
                store(context).remove(Lent.class);
                failed.cluster().keepEvidence();
              });
    }
  }

  /** A cluster that no other class uses would only keep the machine busy. */
  @Override
  public void afterAll(ExtensionContext context) {
    if (!wanted(context).shared()) {
      takeBack(context);
    }
  }

  private static void takeBack(ExtensionContext context) {
    lent(context)
        .ifPresent(
            lent -> {
              store(context).remove(Lent.class);
              lent.close();
            });
  }

  private static Optional<Lent> lent(ExtensionContext context) {
    return Optional.ofNullable(store(context).get(Lent.class, Lent.class));
  }

  private static OnPlayground wanted(ExtensionContext context) {
    return context.getRequiredTestClass().getAnnotation(OnPlayground.class);
  }

  /** Closes the remaining cluster after the last of all tests. */
  private static Store store(ExtensionContext context) {
    return context.getRoot().getStore(Namespace.create(ClusterPool.class));
  }

  /** The running cluster, and the annotation that configured it. */
  private record Lent(OnPlayground wanted, ProcessCluster cluster) implements AutoCloseable {
    static Lent fresh(OnPlayground wanted) {
      return new Lent(wanted, ProcessCluster.open(wanted));
    }

    boolean suits(OnPlayground other) {
      return wanted.equals(other) && !wanted.fresh() && !cluster.isGrown();
    }

    @Override
    public void close() {
      cluster.close();
    }
  }
}
