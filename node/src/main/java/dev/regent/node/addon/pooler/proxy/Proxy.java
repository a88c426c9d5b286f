package dev.regent.node.addon.pooler.proxy;

import dev.regent.node.addon.pooler.polling.ChangeLog;
import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.node.addon.pooler.polling.MemberSource;
import dev.regent.node.addon.pooler.polling.MemberWatch;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.ConnectionTimeouts;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Forwards TCP connections to the primary. Connections to an optional second port are forwarded to
 * a standby. The proxy does not interpret the traffic, so sessions, authentication and TLS work as
 * on a direct connection.
 */
public final class Proxy implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);
  private static final Duration FILE_CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final int BACKLOG = 1024;

  private final MemberSource members;
  private final Settings settings;
  private final Consumer<String> log;
  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Set<ProxySession> sessions = ConcurrentHashMap.newKeySet();
  private final StandbyChoice standbyChoice = new StandbyChoice();

  /** The member that last accepted clients as the primary. */
  private Optional<Endpoint> lastPrimary = Optional.empty();

  /** Renewed whenever {@link #lastPrimary} accepts clients. */
  private final Deadline fallback;

  /** The member to which new connections are forwarded; empty while they must wait. */
  private volatile Optional<Endpoint> primary = Optional.empty();

  private volatile List<Endpoint> standbys = List.of();

  /** The TCP keepalives of all sessions, which follow from the primary's lease and hold time. */
  private volatile ConnectionTimeouts.Keepalive keepalive = ConnectionTimeouts.DEFAULT.sessions();

  /**
   * Where the proxy listens.
   *
   * @param listen a host name, an IP address, or {@code *} for all addresses
   * @param readPort the port that leads to a standby; 0 for none
   * @param maxWait how long a new connection waits for a server
   * @param fallbackAfter how long after its last successful health check the proxy tries a primary
   *     whose health check does not answer
   * @param maxLag how old the data of a standby that gets new connections may be; zero for no limit
   */
  public record Settings(
      String listen,
      int port,
      int readPort,
      Duration maxWait,
      Duration fallbackAfter,
      Duration maxLag) {}

  /** Prepares a proxy without starting it. The log receives one message for each change. */
  public Proxy(MemberSource members, Settings settings, Consumer<String> log) {
    this.members = members;
    this.settings = settings;
    this.log = log;
    this.fallback = Deadline.after(settings.fallbackAfter());
  }

  /** Opens the ports. Connections wait until {@link #run} has found a server. */
  public void listen() throws IOException {
    listen(settings.port(), false);
    if (settings.readPort() > 0) {
      listen(settings.readPort(), true);
    }
  }

  /** Follows the primary until the thread is interrupted. */
  public void run() throws IOException, InterruptedException {
    ChangeLog routeLog = new ChangeLog(log);
    ChangeLog fileLog = new ChangeLog(log);
    try (MemberWatch primaries = MemberWatch.forPrimary();
        MemberWatch replicas = MemberWatch.forStandbys()) {
      primaries.watch(members.read());
      Deadline nextFileCheck = Deadline.after(FILE_CHECK_INTERVAL);
      while (true) {
        routeLog.log(follow(primaries));
        if (settings.readPort() > 0) {
          replicas.watch(primaries.watched());
          standbys = currentStandbys(replicas);
        }
        if (nextFileCheck.hasPassed()) {
          nextFileCheck.renew();
          fileLog.log(rereadMembers(primaries));
        }
      }
    }
  }

  private String rereadMembers(MemberWatch watch) {
    try {
      watch.watch(members.read());
      return "";
    } catch (IOException | IllegalArgumentException e) {
      return "keeping the previous members: " + Failures.describe(e);
    }
  }

  /**
   * Updates the primary, and closes the sessions to a previous primary. Sessions are closed only
   * when another member has become primary, never because a health check failed. The old primary is
   * fenced by then. The proxy closes the sessions itself, because the old primary cannot do so if
   * its machine is down.
   *
   * @return a description of the route, for the log
   */
  private String follow(MemberWatch watch) throws InterruptedException {
    Set<Endpoint> admitting = watch.admitting(POLL_INTERVAL);
    if (!keepalive.equals(watch.timeouts().sessions())) {
      keepalive = watch.timeouts().sessions();
      sessions.forEach(session -> session.setKeepalive(keepalive));
    }
    if (!admitting.isEmpty()) {
      Endpoint next = lastPrimary.filter(admitting::contains).orElse(admitting.iterator().next());
      lastPrimary = Optional.of(next);
      fallback.renew();
      primary = lastPrimary;
      sessions.forEach(session -> session.closeUnlessPrimary(it -> watch.isSameMember(it, next)));
      return "routing clients to " + next;
    }
    // PostgreSQL may be reachable although its health check is not. Trying it is safe, because a
    // member that has lost its lease is fenced.
    primary = lastPrimary.filter(server -> fallback.hasPassed() && watch.isSilent(server));
    if (primary.isPresent()) {
      return "the health check of the last known primary does not answer: trying its PostgreSQL at "
          + primary.get();
    }
    return watch.watched().stream().allMatch(watch::isSilent)
        ? "no member answers its health check, so new connections are waiting: make sure that the"
            + " members run and that this machine can reach their status port (7626 by default)"
        : "no primary is accepting connections: new connections are waiting";
  }

  private void listen(int port, boolean readOnly) throws IOException {
    List<InetSocketAddress> addresses = new ArrayList<>();
    if (settings.listen().equals("*")) {
      addresses.add(new InetSocketAddress(port));
    } else {
      for (InetAddress address : InetAddress.getAllByName(settings.listen())) {
        addresses.add(new InetSocketAddress(address, port));
      }
    }
    for (InetSocketAddress address : addresses) {
      ServerSocket listener = new ServerSocket();
      listeners.add(listener);
      try {
        listener.setReuseAddress(true);
        listener.bind(address, BACKLOG);
        Threads.virtual("proxy", () -> accept(listener, readOnly));
      } catch (IOException e) {
        // Ignore a failure on an additional IPv6 address, because localhost resolves to ::1 even on
        // machines that have IPv6 disabled.
        if (addresses.size() == 1 || !(address.getAddress() instanceof Inet6Address)) {
          throw new IOException(
              "cannot listen on %s port %d: %s".formatted(settings.listen(), port, e.getMessage()),
              e);
        }
      }
    }
  }

  private void accept(ServerSocket listener, boolean readOnly) {
    ChangeLog errors = new ChangeLog(log);
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        Threads.virtual("proxy", () -> serve(new ProxySession(client, readOnly)));
      } catch (IOException e) { // The process may have run out of file descriptors.
        errors.log(listener.isClosed() ? "" : "cannot accept a connection: " + e.getMessage());
        Deadline.park(POLL_INTERVAL);
      }
    }
  }

  private void serve(ProxySession session) {
    sessions.add(session);
    try (session) {
      if (!Deadline.after(settings.maxWait()).await(RETRY_INTERVAL, () -> connect(session))) {
        session.reject(
            "regent proxy found no server that accepts connections: run regent status on a member");
        return;
      }
      session.setKeepalive(keepalive);
      session.forward(request -> cancelElsewhere(request, session));
    } catch (IOException | InterruptedException e) {
      // One side has disconnected. Closing the session tells the other side.
    } finally {
      sessions.remove(session);
    }
  }

  /** Without a primary no standby receives WAL, and any of them is better than no server. */
  private List<Endpoint> currentStandbys(MemberWatch replicas) throws InterruptedException {
    boolean acceptsAll = settings.maxLag().isZero() || primary.isEmpty();
    return replicas.admitting(Duration.ZERO).stream()
        .filter(it -> acceptsAll || replicas.dataAge(it).compareTo(settings.maxLag()) <= 0)
        .toList();
  }

  /**
   * Connects the session to a server. The read port falls back to the primary, so that reads still
   * work when no standby is available.
   */
  private boolean connect(ProxySession session) {
    Optional<Endpoint> standby =
        session.isReadOnly()
            ? standbyChoice.choose(session.clientAddress(), standbys)
            : Optional.empty();
    if (standby.isPresent() && session.connect(standby.get(), false)) {
      return true;
    }
    Optional<Endpoint> server = primary;
    return server.isPresent() && session.connect(server.get(), true);
  }

  /**
   * Sends a cancel request to the other servers that have sessions from the read port. The session
   * to cancel may be older than its client's current choice of standby.
   */
  private void cancelElsewhere(byte[] request, ProxySession carrier) {
    sessions.stream()
        .filter(session -> session.isReadOnly() && !session.member().equals(carrier.member()))
        .flatMap(session -> session.member().stream())
        .distinct()
        .forEach(server -> CancelRequest.send(request, server));
  }

  /** Closes the ports and all sessions. */
  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    sessions.forEach(ProxySession::close);
  }
}
