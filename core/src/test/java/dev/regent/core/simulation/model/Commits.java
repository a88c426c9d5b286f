package dev.regent.core.simulation.model;

import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Scheduler;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

/** A primary's writes during one run. Each is inserted, flushed, confirmed, and then visible. */
final class Commits {
  private final Server server;
  private final Scheduler scheduler;
  private final Life life;
  private final BooleanSupplier stopping;
  private long inserted;
  private long visible;

  Commits(Server server, Life life, BooleanSupplier stopping) {
    this.server = server;
    this.scheduler = server.scheduler();
    this.life = life;
    this.stopping = stopping;
    begin(server.directory().written().index());
  }

  /** Marks all records up to this index as recovered and visible. */
  void begin(long index) {
    inserted = index;
    visible = index;
  }

  long inserted() {
    return inserted;
  }

  long visible() {
    return visible;
  }

  /** Commits a transaction; the callback runs only if the client gets an answer. */
  void commit(LongConsumer done) {
    long index = ++inserted;
    server.directory().clientWrites();
    Level level = server.level();
    Runnable finished =
        () -> {
          if (!stopping.getAsBoolean()) {
            visible = Math.max(visible, index);
            done.accept(index);
          }
        };
    scheduler.in(life, scheduler.around(400 * Scheduler.MICRO), () -> flush(index, () -> {}));
    if (level == Level.OFF) {
      finished.run();
    } else {
      scheduler.in(
          life,
          scheduler.around(500 * Scheduler.MICRO),
          () ->
              flush(
                  index,
                  () -> {
                    if (level.waits()) {
                      server.waiting().await(index, finished);
                    } else {
                      finished.run();
                    }
                  }));
    }
  }

  /** Writes a record that no client waits for, such as a checkpoint or a probe. */
  void log() {
    flush(++inserted, () -> {});
  }

  /** Writes this many records at once, as a bulk write does before its commit. */
  void log(long records) {
    inserted += records;
    flush(inserted, () -> {});
  }

  private void flush(long index, Runnable then) {
    long stall = server.stalledFor();
    if (stall > 0) {
      scheduler.in(life, stall, () -> flush(index, then));
      return;
    }
    flushedTo(index);
    then.run();
  }

  private void flushedTo(long index) {
    DataDirectory directory = server.directory();
    if (directory.flushed().index() < index) {
      directory.flush(new Point(directory.flushed().timeline(), index));
      server.pump();
    }
  }
}
