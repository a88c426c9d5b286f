package dev.regent.node.network.tls;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.runtime.EventLoop;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;

/** The base class for tests of control systems that exchange strings over loopback. */
public abstract class ControlSystems {
  private static final int ATTEMPTS = 600;
  private static final int PAUSE_MILLIS = 100;

  private final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
  private final List<ActorSystem<String>> systems = new ArrayList<>();

  @AfterEach
  protected void terminate() {
    systems.forEach(ActorSystem::terminate);
    systems.forEach(ControlSystems::end);
  }

  /** Terminates a system the way a node does. */
  protected static void end(ActorSystem<?> system) {
    assertThat(ActorSystems.terminate(system)).succeedsWithin(1, TimeUnit.MINUTES);
  }

  /** Repeats the attempt until a string arrives, and returns that string. */
  protected String firstWord(IntConsumer attempt) throws InterruptedException {
    for (int i = 0; i < ATTEMPTS; i++) {
      attempt.accept(i);
      String word = heard.poll(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      if (word != null) {
        return word;
      }
    }
    throw new AssertionError("nothing was heard");
  }

  /** Waits for this string, and skips duplicates of earlier ones. */
  protected void awaitWord(String word) throws InterruptedException {
    String next = "";
    while (!word.equals(next)) {
      next = heard.poll(1, TimeUnit.MINUTES);
      assertThat(next).as("before " + word).isNotNull();
    }
  }

  protected static void tell(ActorSystem<String> from, Member to, String word) {
    tell(from, to, "user", word);
  }

  protected static void tell(ActorSystem<String> from, Member to, String path, String word) {
    ActorRefResolver.get(from).<String>resolveActorRef(path(to, path)).tell(word);
  }

  protected static String path(Member of, String actor) {
    return "pekko://regent@%s:%d/%s".formatted(of.hostInAddress(), of.port(), actor);
  }

  /** Starts a system whose guardian is a {@link #listener}. */
  protected ActorSystem<String> start(Member me, Optional<MemberTls> tls, Config foremost) {
    ActorSystems factory =
        new ActorSystems(me, tls.map(provider -> provider), EventLoop.context(), foremost);
    Config config = factory.config("control.conf", me.port(), ConfigFactory.load());
    ActorSystem<String> system = factory.start(listener(), "regent", config);
    systems.add(system);
    return system;
  }

  /** Returns an actor that records the strings that it receives. */
  protected Behavior<String> listener() {
    return Behaviors.receiveMessage(
        word -> {
          heard.add(word);
          return Behaviors.same();
        });
  }

  protected static Member member(String name) {
    return new Member(
        new MemberId(name), Role.ARBITER, "127.0.0.1", FreePorts.choose(), 1, 1, 1, 0, true, false);
  }
}
