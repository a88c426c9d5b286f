package dev.regent.node.addon.pooler.polling;

import static java.util.stream.Collectors.joining;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.parameterMap;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.respondWithHeaders;

import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code /pooler}: poolers poll this several times a second to learn whether they may send
 * transactions to this member. A primary that is about to switch over responds with 503 before
 * clients are affected. Each response also lists the data members, so that poolers learn of new
 * members.
 */
public final class PoolerRoutes {
  /** The header with this member's own address, as {@code HOST:PORT:STATUS-PORT}. */
  public static final String MEMBER = "Regent-Member";

  /** The header with the addresses of all data members. */
  public static final String MEMBERS = "Regent-Members";

  /** The header that is present during a major upgrade, which takes longer than a switchover. */
  public static final String UPGRADE = "Regent-Upgrade";

  /** The header with {@code timing.lease} in milliseconds. A pooler's timeouts follow from it. */
  static final String LEASE = "Regent-Lease";

  /** The header with {@code timing.hold} in milliseconds. */
  static final String HOLD = "Regent-Hold";

  /** The header with which {@code regent doctor} asks a pooler to test its logins. */
  static final String CHECK = "Regent-Check";

  /**
   * If a pooler's state (paused or not) has not changed, it is passed to {@link Reports} at most
   * once in this interval.
   */
  private static final long REPEAT_INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

  private static final int MAX_POOLERS = 100;
  private static final String NAME = "[\\w.:-]{1,80}";

  private final BooleanSupplier admits;
  private final BooleanSupplier upgrades;
  private final Reports reports;
  private final CurrentMembers members;
  private final KnownPoolers known;
  private final Supplier<ConnectionTimeouts> timeouts;
  private final Map<String, Report> last = new LinkedHashMap<>();

  /** Receives the state that each pooler reports. Must not block. */
  @FunctionalInterface
  public interface Reports {
    void seen(String pooler, boolean paused);
  }

  private record Report(boolean paused, long at) {}

  /**
   * Creates the route of one member.
   *
   * @param admits whether this member serves clients and is not about to stop doing so
   * @param upgrades whether a major upgrade is running on any member
   */
  PoolerRoutes(
      BooleanSupplier admits,
      BooleanSupplier upgrades,
      Reports reports,
      CurrentMembers members,
      KnownPoolers known,
      Supplier<ConnectionTimeouts> timeouts) {
    this.timeouts = timeouts;
    this.known = known;
    this.admits = admits;
    this.upgrades = upgrades;
    this.reports = reports;
    this.members = members;
  }

  public Route routes() {
    return path(
        "pooler",
        () ->
            get(
                () ->
                    parameterMap(
                        query -> {
                          String name = query.getOrDefault("name", "");
                          List<HttpHeader> headers = headers();
                          if (name.matches(NAME)) {
                            known
                                .polled(name, query)
                                .ifPresent(id -> headers.add(RawHeader.create(CHECK, id)));
                            report(name, "yes".equals(query.get("paused")), System.nanoTime());
                          }
                          return respondWithHeaders(
                              headers,
                              () ->
                                  complete(
                                      admits.getAsBoolean()
                                          ? StatusCodes.OK
                                          : StatusCodes.SERVICE_UNAVAILABLE));
                        })));
  }

  private List<HttpHeader> headers() {
    String own =
        members.member(members.me()).stream().map(PoolerRoutes::address).collect(joining());
    String all =
        members.memberList().members().stream()
            .filter(member -> member.role() == Role.DATA)
            .map(PoolerRoutes::address)
            .collect(joining(", "));
    List<HttpHeader> headers =
        new ArrayList<>(List.of(RawHeader.create(MEMBER, own), RawHeader.create(MEMBERS, all)));
    ConnectionTimeouts current = timeouts.get();
    headers.add(RawHeader.create(LEASE, Long.toString(current.lease().toMillis())));
    headers.add(RawHeader.create(HOLD, Long.toString(current.hold().toMillis())));
    if (upgrades.getAsBoolean()) {
      headers.add(RawHeader.create(UPGRADE, "yes"));
    }
    return headers;
  }

  private static String address(Member member) {
    return "%s:%d:%d"
        .formatted(member.hostInAddress(), member.postgresPort(), member.managementPort());
  }

  private void report(String name, boolean paused, long now) {
    synchronized (last) {
      Report before = last.get(name);
      if (before != null
          && before.paused() == paused
          && now - before.at() < REPEAT_INTERVAL_NANOS) {
        return;
      }
      last.remove(name); // Reinsert, so that the oldest report stays first.
      last.put(name, new Report(paused, now));
      if (last.size() > MAX_POOLERS) {
        last.remove(last.keySet().iterator().next());
      }
    }
    reports.seen(name, paused);
  }
}
