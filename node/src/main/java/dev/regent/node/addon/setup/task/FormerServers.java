package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.debian.DebianCluster;
import dev.regent.node.addon.setup.debian.HandBack;
import dev.regent.node.addon.setup.debian.TakenCluster;
import dev.regent.node.addon.setup.host.FormerServer;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.patroni.PatroniServer;
import dev.regent.node.addon.setup.patroni.Release;
import dev.regent.node.addon.setup.unlisted.TakenServer;
import dev.regent.node.addon.setup.unlisted.UnlistedServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Takes over a server of any kind, and finds it again. Each kind has a released file format. */
record FormerServers(Host host) {
  /**
   * Records the server, and stops it unless Patroni runs it.
   *
   * @param memberData the data directory that the member will use
   */
  void take(LocalServer server, Path memberData) throws IOException {
    if (server instanceof DebianCluster cluster) {
      TakenCluster.take(host, cluster, memberData);
    } else if (server instanceof UnlistedServer unlisted) {
      TakenServer.take(host, unlisted);
    } else if (server instanceof PatroniServer ofPatroni) {
      ofPatroni.record(host);
    }
  }

  /** Returns the recorded server. If Debian lists a server of Patroni, it counts as Debian's. */
  Optional<FormerServer> find() throws IOException {
    return Stream.of(
            TakenCluster.find(host).map(it -> new HandBack(host, it)),
            TakenServer.find(host),
            PatroniServer.recorded(host).map(it -> new Release(host, it)))
        .<FormerServer>flatMap(Optional::stream)
        .findFirst();
  }
}
