package dev.regent.node.addon.pooler.polling;

import static java.util.stream.Collectors.joining;
import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.parameterMap;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.respondWithHeaders;

import dev.regent.node.api.MemberContext;
import dev.regent.node.runtime.BoundedMap;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.OncePerMinute;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.server.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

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
   * If a pooler's state (paused or not) has not changed, it is passed to the failover logic at most
   * once in this interval.
   */
  private static final Duration REPEAT_INTERVAL = Duration.ofMillis(500);

  /** A handover may be waiting for the repetition of a pause. */
  private static final Duration PAUSE_REPEAT_INTERVAL = Duration.ofMillis(100);

  /** The failover logic copies its table of poolers for each report, on the event loop. */
  static final int MAX_REPORTED = 256;

  /** After this time, the failover logic has forgotten a pooler. */
  private static final Duration GONE_AFTER = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(PoolerRoutes.class);
  private static final String NAME = "[\\w.:-]{1,80}";

  private final MemberContext member;
  private final KnownPoolers known;
  private final ReplacedEdits edits;
  private final BoundedMap<String, Report> last = new BoundedMap<>(MAX_REPORTED);
  private final OncePerMinute<String> logLimit = new OncePerMinute<>();

  private record Report(boolean paused, Deadline repeat) {}

  PoolerRoutes(MemberContext member, KnownPoolers known) {
    this.member = member;
    this.known = known;
    this.edits = new ReplacedEdits(member::record);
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
                          boolean admits = member.admitsPoolers();
                          if (name.matches(NAME)) {
                            known
                                .polled(name, query)
                                .ifPresent(id -> headers.add(RawHeader.create(CHECK, id)));
                            if (admits) {
                              edits.polled(name, query);
                            }
                            // A paused pooler resumes as soon as it is admitted.
                            report(name, !admits && "yes".equals(query.get("paused")));
                          }
                          return respondWithHeaders(
                              headers,
                              () ->
                                  complete(
                                      admits ? StatusCodes.OK : StatusCodes.SERVICE_UNAVAILABLE));
                        })));
  }

  private List<HttpHeader> headers() {
    String own = member.me().stream().map(PoolerRoutes::address).collect(joining());
    String all =
        member.memberList().members().stream()
            .filter(it -> it.role() == Role.DATA)
            .map(PoolerRoutes::address)
            .collect(joining(", "));
    List<HttpHeader> headers =
        new ArrayList<>(List.of(RawHeader.create(MEMBER, own), RawHeader.create(MEMBERS, all)));
    ConnectionTimeouts current = member.timing().connections();
    headers.add(RawHeader.create(LEASE, Long.toString(current.lease().toMillis())));
    headers.add(RawHeader.create(HOLD, Long.toString(current.hold().toMillis())));
    if (member.isUpgrading()) {
      headers.add(RawHeader.create(UPGRADE, "yes"));
    }
    return headers;
  }

  private static String address(Member member) {
    return "%s:%d:%d"
        .formatted(member.hostInAddress(), member.postgresPort(), member.managementPort());
  }

  void report(String name, boolean paused) {
    synchronized (last) {
      Report before = last.get(name);
      if (before != null && before.paused() == paused && !before.repeat().hasPassed()) {
        return;
      }
      if (before == null
          && last.size() == MAX_REPORTED
          && !last.firstEntry().getValue().repeat().hasPassedWithLimit(GONE_AFTER)) {
        if (logLimit.tryAcquire("")) {
          LOG.warn(
              "more than {} poolers poll this member, so a switchover does not wait for the others to pause: use fewer poolers",
              MAX_REPORTED);
        }
        return;
      }
      last.putLast(
          name,
          new Report(paused, Deadline.after(paused ? PAUSE_REPEAT_INTERVAL : REPEAT_INTERVAL)));
    }
    member.reportPooler(name, paused);
  }
}
