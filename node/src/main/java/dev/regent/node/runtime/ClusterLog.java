package dev.regent.node.runtime;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.MDC;

/**
 * Adds the cluster's name to the log lines of a shared arbiter.
 *
 * @param cluster the cluster's name; empty in a process that runs a single member
 */
public record ClusterLog(String cluster) {
  /** The MDC key that logback.xml refers to. */
  private static final String KEY = "cluster";

  private static final ThreadLocal<ClusterLog> CURRENT =
      ThreadLocal.withInitial(() -> new ClusterLog(""));

  /** Returns the cluster that the current thread is working for. */
  public static ClusterLog current() {
    return CURRENT.get();
  }

  /** Wraps a task so that its log lines carry this cluster's name. */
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

  /**
   * Sets the MDC entry again for every log line, because Pekko clears the MDC after an actor has
   * logged.
   */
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
