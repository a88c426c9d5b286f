package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.WEB;

import dev.regent.docker.Machine;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/** Faults of the network between the members. The clients still reach every member. */
final class NetworkFaults {
  /** After this time, the kernel waits about a minute before it retransmits. */
  private static final Duration LONG_OUTAGE = Duration.ofSeconds(60);

  /** This is longer than the longest lease plus the time for which a primary holds sessions. */
  private static final Duration SHORT_OUTAGE = Duration.ofSeconds(16);

  /** Within this time, every node begins a new lookup of each name. */
  private static final Duration NAME_REFRESH = Duration.ofSeconds(5);

  /** The time for the members to replace their silent connections, which is a few leases. */
  private static final Duration RECONNECTION = Duration.ofSeconds(10);

  private static final Set<ProblemCode> DEAD_CONNECTIONS =
      Set.of(
          ProblemCode.MEMBER_UNREACHABLE,
          ProblemCode.LINK_BROKEN,
          ProblemCode.STANDBY_NOT_STREAMING);

  /** This acts like a restarted firewall, which silently drops the connections that it forgot. */
  private static final String FORGET =
      """
      nft --file - <<END
      table inet chaos {
        set known { type ipv4_addr . inet_service . inet_service; flags dynamic; size 65535; }
        chain arriving {
          type filter hook input priority -300;
          ip saddr { %1$s } tcp flags & syn == syn add @known { ip saddr . tcp sport . tcp dport } accept
          ip saddr . tcp sport . tcp dport @known accept
          ip saddr { %1$s } meta l4proto tcp drop
        }
      }
      END""";

  private static final String CUT =
      """
      nft --file - <<END
      table inet chaos {
        chain arriving { type filter hook prerouting priority -400; ip saddr { %1$s } drop; }
        chain leaving { type filter hook postrouting priority 400; ip daddr { %1$s } drop; }
      }
      END""";

  private NetworkFaults() {}

  /** The cluster must recover although the old connections stay dead. */
  static void forgetConnections(MachineOperator operator) {
    operator.explainPromotion();
    operator.explainOutage(RECONNECTION);
    operator.explainOnlyProblems(problem -> DEAD_CONNECTIONS.contains(problem.code()));
    withRules(
        operator,
        FORGET,
        Servers.DATA,
        () -> {
          Await.elapse(RECONNECTION);
          operator.awaitRedundancy();
        });
  }

  static void isolate(MachineOperator operator) {
    Machine victim = operator.anyDataMember();
    Duration length = operator.random.nextInt(3) == 0 ? LONG_OUTAGE : SHORT_OUTAGE;
    operator.explainLossOf(victim);
    withRules(
        operator,
        CUT,
        List.of(victim),
        () -> {
          Instant end = Instant.now().plus(length);
          operator.awaitFirstProblem(
              Servers.membersExcept(victim), List.of(victim), ProblemCode.MEMBER_UNREACHABLE);
          operator.waitUntil(end);
        });
  }

  static void cutAllLinks(MachineOperator operator) {
    operator.withoutPrimary(
        () ->
            withRules(
                operator,
                CUT,
                Servers.DATA,
                () -> {
                  Instant end = Instant.now().plus(LONG_OUTAGE);
                  Servers.atOnce(
                      Servers.MEMBERS,
                      each ->
                          operator.awaitFirstProblem(
                              List.of(each),
                              Servers.membersExcept(each),
                              ProblemCode.MEMBER_UNREACHABLE));
                  operator.waitUntil(end);
                }));
  }

  /** The name server hangs, so each lookup waits for its timeout. */
  static void failOverWithoutNameServer(MachineOperator operator) {
    operator.type(WEB, "systemctl kill --signal=STOP dnsmasq");
    operator.during(
        () -> {
          Await.elapse(NAME_REFRESH);
          Machine primary = operator.primary();
          operator.explainLossOf(primary);
          primary.kill();
          operator.during(operator::awaitWrite, primary::start);
          operator.awaitRedundancy();
          operator.awaitFirstProblem(Servers.MEMBERS, List.of(), ProblemCode.HOST_NOT_RESOLVED);
        },
        () -> operator.type(WEB, "systemctl kill --signal=CONT dnsmasq"));
  }

  /** Runs an action while these members apply the rules to the packets of all other members. */
  private static void withRules(
      MachineOperator operator, String rules, List<Machine> members, Runnable action) {
    Servers.atOnce(members, each -> each.type(rules.formatted(peersOf(each))));
    operator.note("the network fault has begun");
    operator.during(
        action,
        () -> Servers.atOnce(members, each -> operator.type(each, "nft delete table inet chaos")));
  }

  private static String peersOf(Machine member) {
    return String.join(", ", Servers.membersExcept(member).stream().map(Machine::address).toList());
  }
}
