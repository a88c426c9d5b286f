package dev.regent.node.addon.fleet.clusters;

import com.typesafe.config.Config;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.cluster.Overlay;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The configuration of one cluster of a shared arbiter.
 *
 * @param name the file name without {@code .conf}, which operators use to refer to the cluster
 * @param home the default parent directory of the cluster's certificates and witness record
 * @param config the file's configuration
 * @param effective that configuration with the cluster settings, from which {@code settings} was
 *     read
 */
public record ClusterFile(
    String name, Path file, Path home, Config config, Config effective, NodeSettings settings) {
  /** Wildcard addresses, which conflict with every other listen address. */
  private static final Set<String> WILDCARD_ADDRESSES = Set.of("0.0.0.0", "::", "[::]");

  /**
   * Reads a cluster's configuration file.
   *
   * @throws SettingsException if the file is invalid or configures a data member
   */
  static ClusterFile read(String name, Path file, Path home) {
    Config config = ArbiterSettings.load(file, home);
    Config effective = Overlay.withStored(config);
    NodeSettings settings = SettingsReader.read(effective);
    if (settings.me().role() == Role.DATA) {
      throw new SettingsException(
          ("%s is a data member, not an arbiter: run it with regent node on its"
                  + " PostgreSQL host")
              .formatted(settings.me().name()));
    }
    return new ClusterFile(name, file, home, config, effective, settings);
  }

  /**
   * Reads the file again.
   *
   * @throws SettingsException when it cannot be read
   */
  public Config load() {
    return ArbiterSettings.load(file, home);
  }

  /** Returns the reason why the two clusters cannot share a process, or empty if they can. */
  public Optional<String> conflictWith(ClusterFile other) {
    Map<String, Path> theirs = other.folders();
    for (Map.Entry<String, Path> folder : folders().entrySet()) {
      for (Map.Entry<String, Path> another : theirs.entrySet()) {
        if (folder.getValue().equals(another.getValue())) {
          return Optional.of(
              "%s = %s is already used by cluster %s (%s): give each cluster its own directory"
                  .formatted(folder.getKey(), folder.getValue(), other.name, another.getKey()));
        }
      }
    }
    Map<Integer, String> taken = other.ports();
    for (Map.Entry<Integer, String> port : ports().entrySet()) {
      String use = taken.get(port.getKey());
      if (use != null && overlap(address(port.getValue()), other.address(use))) {
        return Optional.of(
            ("%s %d is used by cluster %s (%s): assign other ports to the arbiter in"
                    + " the member list")
                .formatted(port.getValue(), port.getKey(), other.name, use));
      }
    }
    return Optional.empty();
  }

  /** Tries to bind this arbiter's ports. Returns the first error, or empty if all are free. */
  public Optional<String> portInUse() {
    for (Map.Entry<Integer, String> port : ports().entrySet()) {
      try (ServerSocket socket = new ServerSocket()) {
        socket.setReuseAddress(true);
        socket.bind(new InetSocketAddress(address(port.getValue()), port.getKey()));
      } catch (IOException e) {
        return Optional.of("%s %d: %s".formatted(port.getValue(), port.getKey(), e.getMessage()));
      }
    }
    return Optional.empty();
  }

  private Map<String, Path> folders() {
    Map<String, Path> folders = new LinkedHashMap<>();
    folders.put("witness.directory", settings.witnessDirectory().normalize());
    if (settings.tls().enabled()) {
      folders.put("tls.folder", settings.tls().folder().normalize());
    }
    return folders;
  }

  private Map<Integer, String> ports() {
    Member me = settings.me();
    Map<Integer, String> ports = new LinkedHashMap<>();
    ports.put(me.port(), "port");
    ports.put(me.ringPort(), "ring-port");
    ports.put(me.managementPort(), "management-port");
    return ports;
  }

  /** Returns the listen address of the port with this setting name. */
  private String address(String use) {
    return use.equals("management-port")
        ? settings.management().host()
        : config.getString("regent.listen");
  }

  private static boolean overlap(String one, String other) {
    return one.equals(other)
        || WILDCARD_ADDRESSES.contains(one)
        || WILDCARD_ADDRESSES.contains(other);
  }
}
