package dev.regent.node.network.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.network.tls.ControlSystems;
import dev.regent.protocol.values.Member;
import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Test;

/** If Pekko moved its socket actors, the only symptom would be a slow shutdown. */
class SocketActorsIT extends ControlSystems {
  @Test
  void theShutdownFindsTheListenerAndItsConnections() throws Exception {
    Member called = member("called");
    ActorSystem<String> system = start(called, Optional.empty(), ConfigFactory.empty());
    ActorSystem<String> caller = start(member("caller"), Optional.empty(), ConfigFactory.empty());
    firstWord(attempt -> tell(caller, called, "connected"));
    TestProbe<ActorIdentity> found = TestProbe.create(system);

    Adapter.toClassic(system)
        .actorSelection(ActorSystems.CONNECTIONS)
        .tell(new Identify(""), Adapter.toClassic(found.ref()));

    assertThat(found.receiveSeveralMessages(2, Duration.ofMinutes(1)))
        .allMatch(identity -> identity.getActorRef().isPresent());
  }
}
