package dev.regent.playground.screen;

import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Shows the members' logs, merged in chronological order. */
public final class LogView implements AutoCloseable {
  private static final long POLL_MILLIS = 50;

  /** The format of the node's logback.xml: time, level, member, logger, message. */
  private static final Pattern LINE =
      Pattern.compile("(\\S+) (INFO|WARN|ERROR) +(\\S+) (\\S+): (.*)");

  /** The loggers that the demo hides, mostly those that report on the gossip ring. */
  private static final Pattern DETAIL =
      Pattern.compile("Membership|Cluster|Materializer|CoordinatedShutdown|Slots|WalReceiver");

  private final Screen screen;
  private final List<LogTail> files = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService poller =
      Executors.newSingleThreadScheduledExecutor(
          task -> Thread.ofPlatform().daemon().name("narrator").unstarted(task));

  public LogView(Screen screen) {
    this.screen = screen;
  }

  /** Starts to read these files, which need not exist yet. */
  public void follow(List<Path> logs) {
    logs.forEach(log -> files.add(new LogTail(log)));
    var unused =
        poller.scheduleWithFixedDelay(this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private record Line(Instant at, String who, String what, Screen.Tone tone) {}

  private void poll() {
    List<Line> lines = new ArrayList<>();
    files.forEach(file -> file.poll(text -> read(text, lines)));
    lines.sort(Comparator.comparing(Line::at));
    lines.forEach(
        line -> screen.at(line.at().toEpochMilli(), line.who(), line.what(), line.tone()));
  }

  private static void read(String text, List<Line> lines) {
    Matcher line = LINE.matcher(text);
    if (line.matches() && !DETAIL.matcher(line.group(4)).matches()) {
      lines.add(
          new Line(
              OffsetDateTime.parse(line.group(1)).toInstant(),
              line.group(3),
              line.group(5),
              tone(line.group(2))));
    }
  }

  private static Screen.Tone tone(String level) {
    return level.equals("INFO") ? Screen.Tone.QUIET : Screen.Tone.BAD;
  }

  /** Shows the remaining lines, and stops reading. */
  @Override
  public void close() {
    poller.shutdown();
    try {
      if (poller.awaitTermination(2, TimeUnit.SECONDS)) {
        poll();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
