package dev.regent.node.addon.setup.task;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.Network;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addresses.PathProbe;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainJson;
import dev.regent.protocol.values.Member;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Checks the clock of each running member, and the connections to it in both directions. */
record PeerChecks(Host host, Member me, MemberFiles files) {
  private static final Duration MAX_CLOCK_OFFSET = Duration.ofSeconds(5);

  /** A member that has just started needs a few seconds to open its ports. */
  private static final Duration STARTUP = Duration.ofSeconds(10);

  private static final Duration OPTIONAL_MEMBER_WAIT = Duration.ofSeconds(3);

  /** A member's doctor may return a result that it cached before this machine opened its ports. */
  private static final Duration DOCTOR_WAIT = Duration.ofSeconds(5);

  /**
   * Checks the other members.
   *
   * @param isFounder whether all of them must answer. Otherwise the founder's existing database
   *     would be stopped and then have to wait for them
   */
  void run(List<Member> members, boolean isFounder) throws IOException {
    boolean asked = false;
    // The doctor of each running member tests whether it reaches these ports.
    Closeable listeners = host.network().listen(Ports.of(me).ofNode());
    try (listeners) {
      for (Member other : members) {
        if (!other.name().equals(me.name())) {
          asked |= check(other, isFounder);
        }
      }
    }
    if (!asked) {
      host.say(
          "No other member is running yet. The next member to join will check that it can reach"
              + " this machine.");
    }
  }

  /** Returns whether the member has answered. */
  private boolean check(Member other, boolean isRequired) throws IOException {
    Network network = host.network();
    String title = "%s (%s)".formatted(other.name(), other.host());
    Optional<Network.Response> alive =
        network.retry(isRequired ? STARTUP : OPTIONAL_MEMBER_WAIT, () -> get(other, "/alive"));
    if (alive.isEmpty() && isRequired) {
      throw new SetupException(
          "%s does not answer on port %d: join that member first; if it has joined, open the port"
              + " in the firewall",
          title, other.managementPort());
    }
    if (alive.isEmpty()) {
      host.say(
          "%s does not answer on port %d: it has not joined yet, is down, or is blocked by a"
              + " firewall.",
          title, other.managementPort());
      return false;
    }
    long seconds = alive.get().clockOffset().toSeconds();
    if (seconds > MAX_CLOCK_OFFSET.toSeconds()) {
      throw new SetupException(
          "the clocks of this machine and of %s differ by %d s: run timedatectl set-ntp true on"
              + " both",
          other.name(), seconds);
    }
    for (int port : Ports.of(other).ofNode()) {
      requireReachable(title, port, () -> network.answers(other.host(), port));
    }
    for (int port : dataPorts(other)) {
      requireReachable(
          title, port, () -> network.probe(other.host(), port) != PathProbe.Port.UNREACHABLE);
    }
    Optional<String> lost = network.lostLargePackets(other.host(), other.managementPort());
    if (lost.isPresent()) {
      throw new SetupException(
          "large packets %s %s are lost, although small ones arrive; %s",
          lost.get(), title, PathProbe.MTU_REMEDY);
    }
    checkReachedBy(other, title);
    return true;
  }

  /** Returns the ports for replication and backups, on which nothing may be listening yet. */
  private List<Integer> dataPorts(Member other) {
    List<Integer> ports = new ArrayList<>();
    if (me.role() == Member.Role.DATA && other.role() == Member.Role.DATA) {
      ports.add(other.postgresPort());
    }
    int backupPort = files.configuration().getInt("regent.backup.port");
    if (me.role() == Member.Role.DATA && backupPort > 0 && files.repository().isServedBy(other)) {
      ports.add(backupPort);
    }
    return ports;
  }

  private void requireReachable(String title, int port, Deadline.Condition<IOException> test)
      throws IOException {
    if (!host.network().await(STARTUP, test)) {
      throw new SetupException(
          "port %d of %s cannot be reached: open the port in the firewall", port, title);
    }
  }

  private void checkReachedBy(Member other, String title) throws IOException {
    AtomicReference<String> closed = new AtomicReference<>("");
    Optional<String> report =
        host.network()
            .retry(
                DOCTOR_WAIT,
                () -> {
                  String body = get(other, "/regent/doctor").map(Network.Response::body).orElse("");
                  Optional<String> ports = closedPorts(body, me.name().name());
                  ports.ifPresent(closed::set);
                  return ports.isPresent() ? Optional.empty() : Optional.of(body);
                });
    if (report.isEmpty()) {
      throw new SetupException(
          "%s cannot reach this machine on port %s: open the port in the firewall",
          title, String.valueOf(closed.get()));
    }
    if (report.get().isEmpty()) {
      host.say("%s does not say whether it reaches this machine.", other.host());
    }
  }

  /** Returns the ports of a member that the author of this doctor's report cannot reach. */
  static Optional<String> closedPorts(String report, String member) {
    JsonNode findings;
    try {
      findings = PlainJson.mapper().readTree(report).path("findings");
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
    // Members of 0.3.0 and earlier send no codes.
    Pattern words = Pattern.compile("cannot connect to " + member + " \\(.*port (.*)");
    for (JsonNode finding : findings) {
      JsonNode details = finding.path("details");
      if (finding.path("code").asText().equals(ProblemCode.PORT_UNREACHABLE.name())
          && details.path("member").asText().equals(member)) {
        return Optional.of(details.path("ports").asText());
      }
      Matcher problem = words.matcher(finding.path("problem").asText());
      if (problem.find()) {
        return Optional.of(problem.group(1));
      }
    }
    return Optional.empty();
  }

  private Optional<Network.Response> get(Member other, String path) {
    return host.network().get(other.host(), other.managementPort(), path);
  }
}
