package dev.regent.node.addon.pooler.polling;

import dev.regent.node.addresses.PathProbe;
import dev.regent.node.http.health.HealthRoutes;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.protocol.MemberClient;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Polls one health check of every data member, each in a thread of its own. */
public final class MemberWatch implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration STANDBY_POLL_INTERVAL = Duration.ofMillis(500);

  /** The poll interval while the pooler is paused. It is short, because clients are waiting. */
  private static final Duration SHORT_INTERVAL = Duration.ofMillis(20);

  /** A member that does not answer within this time is slow, or has failed. */
  private static final Duration TIMEOUT = Duration.ofMillis(500);

  /** A slow member's answer is still needed, because it may announce a handover or a promotion. */
  private static final Duration SLOW_TIMEOUT = Duration.ofSeconds(5);

  /** The kernel accepts a connection, so the server's load does not delay that. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(100);

  private static final Executor REQUESTS =
      Threads.cachedPool("health check", Duration.ofMinutes(1));

  /** The status of a member that has not answered yet, while PostgreSQL's port is open. */
  private static final int SLOW = -1;

  private static final int NO_ANSWER = 0;
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final Pattern SEPARATOR = Pattern.compile(",");
  private static final Pattern MILLIS = Pattern.compile("\\d{1,15}");

  private final Function<Boolean, String> path;
  private final Duration interval;
  private final Consumer<String> checkRequests;
  private final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
  private final Set<Endpoint> admitting = new HashSet<>();
  private final Set<Endpoint> upgrading = new HashSet<>();
  private final Set<Endpoint> silent = new HashSet<>();
  private final Map<Endpoint, Duration> dataAges = new HashMap<>();

  /**
   * The address that the member behind each address has reported as its own. Unlike {@link #known},
   * it is kept when the operator's list changes.
   */
  private final Map<Endpoint, Endpoint> identities = new HashMap<>();

  private final Map<Endpoint, Thread> pollers = new ConcurrentHashMap<>();
  private volatile boolean paused;

  /**
   * Counts the answers that admit clients and that the pooler has not acted on yet. Each may end
   * the pause, so no pause is reported meanwhile.
   */
  private final AtomicInteger pendingAdmissions = new AtomicInteger();

  /** How many of those answers the last call of {@link #admitting} has taken. */
  private int takenAdmissions;

  private KnownMembers known = KnownMembers.of(List.of());
  private ConnectionTimeouts timeouts = ConnectionTimeouts.DEFAULT;

  /**
   * The result of one health check.
   *
   * @param status the HTTP status, or {@link #NO_ANSWER} or {@link #SLOW}
   * @param itself the member's own address, which older versions do not report
   * @param members all data members that the member knows
   * @param upgrading whether a major upgrade is running
   * @param timeouts the member's timeouts, which older versions do not report
   * @param dataAge how old a standby's data may be; zero for older versions
   */
  private record Answer(
      Endpoint member,
      int status,
      Optional<Endpoint> itself,
      List<Endpoint> members,
      boolean upgrading,
      Optional<ConnectionTimeouts> timeouts,
      Duration dataAge) {
    static Answer missing(Endpoint member, int status) {
      return new Answer(
          member, status, Optional.empty(), List.of(), false, Optional.empty(), Duration.ZERO);
    }
  }

  private MemberWatch(
      Function<Boolean, String> path, Duration interval, Consumer<String> checkRequests) {
    this.checkRequests = checkRequests;
    this.path = path;
    this.interval = interval;
  }

  /**
   * Creates a watch that finds the primary. It also registers this pooler with the members, so that
   * a switchover waits until the pooler has paused.
   */
  public static MemberWatch forPooler(DoctorReplies doctor) {
    String name = UUID.randomUUID().toString();
    return new MemberWatch(
        paused ->
            "pooler?name=%s&paused=%s%s"
                .formatted(name, paused ? "yes" : "no", doctor.parameters()),
        POLL_INTERVAL,
        doctor::request);
  }

  /**
   * Creates a watch that finds the primary. It does not register as a pooler, so a switchover does
   * not wait for it.
   */
  public static MemberWatch forPrimary() {
    return new MemberWatch(paused -> "pooler", POLL_INTERVAL, id -> {});
  }

  /** Creates a watch that finds the standbys that accept read-only clients. */
  public static MemberWatch forStandbys() {
    return new MemberWatch(paused -> "replica", STANDBY_POLL_INTERVAL, id -> {});
  }

  @Override
  public void close() {
    pollers.values().forEach(Thread::interrupt);
  }

  /**
   * Reports to the members whether this pooler is paused. The report is sent immediately, because
   * the primary waits for it before a switchover.
   */
  public void reportPaused(boolean now) {
    paused = now;
    pollers.values().forEach(LockSupport::unpark);
  }

  /**
   * Starts watching these members. Once the primary reports its member list, that list is used
   * instead.
   */
  public void watch(List<Endpoint> named) {
    if (!named.equals(known.named())) {
      known = KnownMembers.of(named);
      updatePollers();
    }
  }

  /**
   * Waits up to the timeout for the next answer, and returns the members that accept clients. A
   * slow primary remains among them until another member accepts clients. The caller acts on the
   * result before it calls this method again.
   */
  public Set<Endpoint> admitting(Duration timeout) throws InterruptedException {
    pendingAdmissions.addAndGet(-takenAdmissions);
    takenAdmissions = 0;
    Answer answer = answers.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
    while (answer != null) {
      takenAdmissions += answer.status() == OK ? 1 : 0;
      if (pollers.containsKey(answer.member())) {
        accept(answer);
      }
      answer = answers.poll();
    }
    return admitting;
  }

  /** Whether any member reports that a major upgrade is running. */
  public boolean isUpgrading() {
    return !upgrading.isEmpty();
  }

  /** Returns the timeouts that the primary reported last, or the defaults until it has done so. */
  public ConnectionTimeouts timeouts() {
    return timeouts;
  }

  /** Whether the last health check of this member got no answer. */
  public boolean isSilent(Endpoint member) {
    return silent.contains(member);
  }

  /** Returns how old this standby's data may be, according to its last health check. */
  public Duration dataAge(Endpoint standby) {
    return dataAges.getOrDefault(standby, Duration.ZERO);
  }

  /** Whether both addresses lead to the same member, such as its host name and its IP address. */
  public boolean isSameMember(Endpoint one, Endpoint other) {
    return identities.getOrDefault(one, one).equals(identities.getOrDefault(other, other));
  }

  /** Returns the members that are currently watched. */
  public List<Endpoint> watched() {
    return known.watched();
  }

  private void accept(Answer answer) {
    KnownMembers before = known;
    dataAges.put(answer.member(), answer.dataAge());
    if (answer.upgrading()) {
      upgrading.add(answer.member());
    } else {
      upgrading.remove(answer.member());
    }
    if (answer.status() == NO_ANSWER || answer.status() == SLOW) {
      silent.add(answer.member());
    } else {
      silent.remove(answer.member());
    }
    if (answer.itself().isPresent()) {
      identities.put(answer.member(), answer.itself().get());
      known = known.withOwnAddress(answer.member(), answer.itself().get());
    }
    if (answer.status() == OK) {
      admitting.add(answer.member());
      timeouts = answer.timeouts().orElse(timeouts);
      known =
          known.withReported(
              answer.members()); // Only the primary's list is certain to be up to date.
    } else if (answer.status() != SLOW) {
      admitting.remove(answer.member());
      known = known.withCandidates(answer.members());
    }
    if (!silent.containsAll(admitting)) {
      admitting.removeAll(silent);
    }
    if (!known.equals(before)) {
      updatePollers();
    }
  }

  private void updatePollers() {
    List<Endpoint> members = known.watched();
    pollers
        .entrySet()
        .removeIf(
            each -> {
              boolean gone = !members.contains(each.getKey());
              if (gone) {
                each.getValue().interrupt();
              }
              return gone;
            });
    admitting.retainAll(members);
    upgrading.retainAll(members);
    silent.retainAll(members);
    dataAges.keySet().retainAll(members);
    for (Endpoint member : members) {
      pollers.computeIfAbsent(member, it -> Threads.platform("watch-" + it, () -> poll(it)));
    }
  }

  private void poll(Endpoint member) {
    // From now on, this process needs no name server to reach the member.
    var unused = AddressBook.ofProcess().of(member.host());
    while (!Thread.interrupted()) {
      boolean isSettled = pendingAdmissions.get() == 0;
      boolean waiting = paused;
      String request = path.apply(isSettled && waiting);
      boolean seeksPrimary = request.startsWith("pooler");
      Answer answer =
          seeksPrimary ? awaitAnswer(member, request) : answer(member, request, TIMEOUT, NO_ANSWER);
      // Older versions do not have /pooler.
      if (answer.status() == NOT_FOUND && seeksPrimary) {
        answer = awaitAnswer(member, "primary");
      }
      pendingAdmissions.addAndGet(answer.status() == OK ? 1 : 0);
      answers.add(answer);
      if (waiting == paused) {
        Deadline.park(waiting ? SHORT_INTERVAL : interval);
      }
    }
  }

  /**
   * Waits for a slow answer as long as PostgreSQL's port is open. The port is closed or silent if
   * the machine has failed, and with the nftables fence also if the lease has expired.
   */
  private Answer awaitAnswer(Endpoint member, String request) {
    Future<Answer> pending =
        CompletableFuture.supplyAsync(() -> answer(member, request, SLOW_TIMEOUT, SLOW), REQUESTS);
    while (true) {
      try {
        return pending.get(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
      } catch (TimeoutException e) {
        if (!isPortOpen(member)) {
          return Answer.missing(member, NO_ANSWER);
        }
        answers.add(Answer.missing(member, SLOW));
      } catch (ExecutionException e) {
        return Answer.missing(member, NO_ANSWER);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return Answer.missing(member, NO_ANSWER);
      }
    }
  }

  private static boolean isPortOpen(Endpoint member) {
    return PathProbe.connect(member.host(), member.postgresPort(), CONNECT_TIMEOUT)
        == PathProbe.Port.OPEN;
  }

  private Answer answer(Endpoint member, String request, Duration timeout, int statusIfLate) {
    try {
      HttpURLConnection response =
          MemberClient.check(member.healthCheck(request, InetAddress::getByName), timeout);
      Function<String, Optional<String>> headers =
          name -> Optional.ofNullable(response.getHeaderField(name));
      if (response.getResponseCode() == OK) {
        checkRequests.accept(headers.apply(PoolerRoutes.CHECK).orElse(""));
      }
      return new Answer(
          member,
          response.getResponseCode(),
          endpoints(headers, PoolerRoutes.MEMBER).stream().findFirst(),
          endpoints(headers, PoolerRoutes.MEMBERS),
          headers.apply(PoolerRoutes.UPGRADE).isPresent(),
          millis(headers, PoolerRoutes.LEASE)
              .flatMap(
                  lease ->
                      millis(headers, PoolerRoutes.HOLD)
                          .map(hold -> new ConnectionTimeouts(lease, hold))),
          millis(headers, HealthRoutes.DATA_AGE).orElse(Duration.ZERO));
    } catch (SocketTimeoutException e) {
      return Answer.missing(member, statusIfLate);
    } catch (IOException | IllegalArgumentException e) { // The address may not be a valid URI.
      return Answer.missing(member, NO_ANSWER);
    }
  }

  private static Optional<Duration> millis(
      Function<String, Optional<String>> headers, String name) {
    return headers
        .apply(name)
        .filter(MILLIS.asMatchPredicate())
        .map(Long::parseLong)
        .map(Duration::ofMillis);
  }

  private static List<Endpoint> endpoints(Function<String, Optional<String>> headers, String name) {
    try {
      return headers.apply(name).stream()
          .flatMap(SEPARATOR::splitAsStream)
          .map(Endpoint::parse)
          .toList();
    } catch (IllegalArgumentException e) {
      return List.of(); // A later version may use another format.
    }
  }
}
