package dev.regent.node.runtime;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.Layout;
import dev.regent.protocol.text.PlainText;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the last lines of a log in memory for {@code regent doctor --report}, because a node can
 * read neither the journal nor its container's output.
 */
public final class RecentLog extends AppenderBase<ILoggingEvent> {
  /** The name in logback.xml of the appender for the node's own log. */
  public static final String NODE = "recent-node";

  /** The name in logback.xml of the appender for PostgreSQL's log. */
  public static final String SERVER = "recent-server";

  static final int MAX_LINES = 1000;
  private static final int MAX_LINE_LENGTH = 1000;
  private static final Map<String, RecentLog> BY_NAME = new ConcurrentHashMap<>();

  private record Line(String cluster, String text) {}

  private final Deque<Line> lines = new ArrayDeque<>();
  private @Nullable Layout<ILoggingEvent> layout;

  /** Creates the appender for logback.xml. */
  public RecentLog() {}

  /**
   * Returns the lines of a log, oldest first, without secrets.
   *
   * @param cluster as in {@link ClusterLog}, so that no cluster of a shared arbiter reads the lines
   *     of another
   */
  public static List<String> lines(String name, String cluster) {
    return Optional.ofNullable(BY_NAME.get(name)).map(RecentLog::copy).orElse(List.of()).stream()
        .filter(line -> line.cluster().equals(cluster))
        .map(line -> LogExcerpt.withoutSecrets(line.text()))
        .toList();
  }

  /** Called by Logback. */
  public void setLayout(Layout<ILoggingEvent> layout) {
    this.layout = layout;
  }

  @Override
  public void start() {
    BY_NAME.put(getName(), this);
    super.start();
  }

  /** The superclass holds this object's lock. */
  @Override
  protected void append(ILoggingEvent event) {
    Optional<String> text =
        getName().equals(SERVER)
            ? LogExcerpt.ofServer(event.getFormattedMessage())
            : Optional.of(Objects.requireNonNull(layout).doLayout(event));
    text.map(it -> new Line(ClusterLog.current().cluster(), PlainText.of(it, MAX_LINE_LENGTH)))
        .ifPresent(lines::addLast);
    if (lines.size() > MAX_LINES) {
      lines.removeFirst();
    }
  }

  private synchronized List<Line> copy() {
    return List.copyOf(lines);
  }
}
