import com.typesafe.config.ConfigFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** A Pekko cluster node without any actors of its own, with Pekko's default settings. */
class EmptyNode {
  public static void main(String[] port) {
    ActorSystem.create(
        Behaviors.empty(),
        "floor",
        ConfigFactory.parseString(
                """
                pekko.actor.provider = cluster
                pekko.remote.artery.canonical {hostname = "127.0.0.1", port = %s}
                pekko.cluster.seed-nodes = ["pekko://floor@127.0.0.1:17801"]
                """
                    .formatted(port[0]))
            .withFallback(ConfigFactory.defaultReference()));
  }
}
