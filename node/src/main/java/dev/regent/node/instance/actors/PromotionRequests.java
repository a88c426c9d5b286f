package dev.regent.node.instance.actors;

import dev.regent.core.decision.state.Event;
import dev.regent.node.instance.server.TriggerFile;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * Watches for an operator's trigger file. The file only requests an election; it cannot force a
 * promotion. It must be a regular file owned by the user that runs the node. Any other file is
 * ignored, with one warning in the log.
 */
public final class PromotionRequests {
  /** Checks for the file. */
  public enum Poll {
    DUE
  }

  private final Path file;
  private final ActorRef<Event> coordinator;
  private final Logger log;

  private PromotionRequests(Path file, ActorRef<Event> coordinator, Logger log) {
    this.file = file;
    this.coordinator = coordinator;
    this.log = log;
  }

  /** Creates the actor. */
  public static Behavior<Poll> create(Path triggerFile, ActorRef<Event> coordinator) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  context.setLoggerName(PromotionRequests.class);
                  timers.startTimerWithFixedDelay(Poll.DUE, Duration.ofSeconds(1));
                  return new PromotionRequests(triggerFile, coordinator, context.getLog()).in("");
                }));
  }

  /**
   * Waits for the next check.
   *
   * @param logged the problem that was logged last; empty if there is none
   */
  private Behavior<Poll> in(String logged) {
    return Behaviors.receiveMessage(due -> in(poll(logged)));
  }

  private String poll(String logged) {
    try {
      BasicFileAttributes found =
          Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      if (!TriggerFile.isOwn(file)) {
        String refused = String.valueOf(found.fileKey());
        if (!refused.equals(logged)) {
          log.warn(
              "{} does not request a promotion, because it is not a regular file of user {}: remove it",
              file,
              System.getProperty("user.name", ""));
        }
        return refused;
      }
      if (!TriggerFile.isOfPromotion(file)) {
        Files.delete(file);
        coordinator.tell(new Event.PromotionRequested());
      }
      return "";
    } catch (NoSuchFileException e) {
      return ""; // There is no trigger file, or PostgreSQL's promotion has just removed it.
    } catch (IOException e) {
      if (!Failures.describe(e).equals(logged)) {
        log.warn("the trigger file {} cannot be read or removed: check its permissions", file);
      }
      return Failures.describe(e);
    }
  }
}
