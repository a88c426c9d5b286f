package dev.regent.node.runtime;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.MDC;

/**
 * Has log lines name the cluster that they are about, where one process runs the arbiters of many.
 *
 * @param cluster the name; empty in a process with a single member
 */
public record ClusterLog(String cluster) {
  /** The name in logback.xml. */
  private static final String KEY = "cluster";

  private static final ThreadLocal<ClusterLog> CURRENT =
      ThreadLocal.withInitial(() -> new ClusterLog(""));

  /** The cluster that the current thread logs about. */
  public static ClusterLog current() {
    return CURRENT.get();
  }

  /** Has a task log under the cluster's name. */
  public Runnable wrap(Runnable task) {
    return cluster.isEmpty()
        ? task
        : () -> {
          ClusterLog before = CURRENT.get();
          CURRENT.set(this);
          try {
            task.run();
          } finally {
            CURRENT.set(before);
          }
        };
  }

  /** Gives each line the name anew, since an actor that has logged empties its thread's MDC. */
  public static final class Mark extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent line) {
      String cluster = current().cluster();
      if (cluster.isEmpty()) {
        MDC.remove(KEY);
      } else {
        MDC.put(KEY, cluster);
      }
      return FilterReply.NEUTRAL;
    }
  }
}
