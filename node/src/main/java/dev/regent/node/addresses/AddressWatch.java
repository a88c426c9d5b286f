package dev.regent.node.addresses;

import dev.regent.node.runtime.AddressBook;
import dev.regent.node.runtime.DiskThreads;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/** Keeps the addresses of the members' names fresh and stored, and reports when a name moves. */
public final class AddressWatch extends AbstractMatchingBehavior<AddressWatch.Command> {
  public sealed interface Command {}

  private enum Tick implements Command {
    DUE
  }

  private record Saved(Map<String, AddressBook.Entry> entries) implements Command {}

  private record SaveFailed(String reason) implements Command {}

  private static final AddressBook.Entry UNKNOWN = new AddressBook.Entry(List.of(), false);

  private final Sources sources;
  private final Runnable onMove;
  private Map<String, AddressBook.Entry> seen = Map.of();
  private Map<String, AddressBook.Entry> saved = Map.of();
  private boolean isSaving;

  /**
   * What the actor reads and writes.
   *
   * @param hosts the hosts of the current members
   * @param book is {@link AddressBook#of}
   */
  public record Sources(
      Supplier<List<String>> hosts, Function<String, AddressBook.Entry> book, AddressFile file) {}

  private AddressWatch(Sources sources, Runnable onMove, ActorContext<Command> context) {
    super(context);
    this.sources = sources;
    this.onMove = onMove;
  }

  /**
   * Creates the actor.
   *
   * @param onMove is called when a name has other addresses than before. It must not block
   */
  public static Behavior<Command> create(Sources sources, Duration period, Runnable onMove) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setLoggerName(AddressWatch.class);
                  timers.startTimerWithFixedDelay(Tick.DUE, period);
                  context.getSelf().tell(Tick.DUE);
                  return new AddressWatch(sources, onMove, context);
                }));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Tick due -> check();
      case Saved(Map<String, AddressBook.Entry> entries) -> {
        saved = entries;
        isSaving = false;
      }
      case SaveFailed(String reason) -> {
        // The witness reports a disk that cannot be written.
        getContext().getLog().debug("cannot store the members' addresses: {}", reason);
        isSaving = false;
      }
    }
    return this;
  }

  private void check() {
    Map<String, AddressBook.Entry> now = new TreeMap<>();
    boolean hasMoved = false;
    for (String host : sources.hosts().get()) {
      if (!AddressBook.isAddress(host) && !now.containsKey(host)) {
        AddressBook.Entry entry = sources.book().apply(host);
        AddressBook.Entry before = seen.getOrDefault(host, UNKNOWN);
        now.put(host, entry);
        logChange(host, before, entry);
        hasMoved |= !entry.addresses().equals(before.addresses());
      }
    }
    seen = now;
    if (hasMoved) {
      onMove.run();
    }
    if (!isSaving && !now.equals(saved)) {
      save(now);
    }
  }

  private void logChange(String name, AddressBook.Entry before, AddressBook.Entry now) {
    if (now.equals(before)) {
      return;
    }
    Logger log = getContext().getLog();
    String addresses = String.join(", ", now.texts());
    if (!now.failing()) {
      log.info("the host name {} resolves to {}", name, addresses);
    } else if (addresses.isEmpty()) {
      log.warn("cannot resolve the host name {}: check DNS or /etc/hosts", name);
    } else {
      log.warn("cannot resolve the host name {}: using its last address, {}", name, addresses);
    }
  }

  private void save(Map<String, AddressBook.Entry> entries) {
    isSaving = true;
    var self = getContext().getSelf();
    DiskThreads.after(
        Duration.ZERO,
        () -> {
          try {
            sources.file().write(entries);
            self.tell(new Saved(entries));
          } catch (IOException e) {
            self.tell(new SaveFailed(Failures.describe(e)));
          }
        });
  }
}
