package dev.regent.docker;

import static dev.regent.docker.MachineCluster.ARBITER;
import static dev.regent.docker.MachineCluster.FIRST;
import static dev.regent.docker.MachineCluster.SECOND;
import static dev.regent.docker.MachineCluster.TIMEOUT;
import static dev.regent.docker.MachineCluster.WEB;

import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Debian's Patroni on two machines, with etcd on the arbiter and HAProxy on the web server. */
public final class PatroniMachines {
  public static final String PAGE = "install/patroni.md";
  static final String YAML = "/etc/patroni/17-main.yml";
  static final String CONTROL = "patronictl -c " + YAML + " ";
  static final String PASSWORD = "app-pass";
  static final List<Machine> DATA = List.of(FIRST, SECOND);

  private static final Await AWAIT = new Await(Duration.ofSeconds(1));

  /** These are the usual intervals of an HAProxy in front of Patroni. */
  private static final String HAPROXY =
      """
      defaults
        mode tcp
        timeout connect 4s
        timeout client 30m
        timeout server 30m
        timeout check 5s
      listen primary
        bind *:5000
        option httpchk
        http-check expect status 200
        default-server inter 3s fall 3 rise 2 on-marked-down shutdown-sessions
        server pg-1 10.0.7.1:5432 check port 8008
        server pg-2 10.0.7.2:5432 check port 8008
      """;

  private PatroniMachines() {}

  /**
   * Starts the machines and Patroni, with pg-1 as the leader.
   *
   * @param edits sed commands for the configuration that Debian's template gives
   */
  public static void begin(String edits) throws IOException {
    beginWith(
        each ->
            """
            printf 'etcd3:\\n  hosts: 10.0.7.3:2379\\n' >/etc/patroni/dcs.yml
            pg_createconfig_patroni --hostip=%s --network=10.0.7.0/24 --port=5432 17 main
            sed -i -e 's/^#\\(      - host .*10.0\\)/\\1/' -e '%s' %s
            install -d -o postgres -g postgres -m 700 /srv/patroni
            systemctl enable --now patroni@17-main"""
                .formatted(each.address(), edits, YAML));
  }

  /** Like {@link #begin}, with a script that configures and starts Patroni on a machine. */
  static void beginWith(Function<Machine, String> script) throws IOException {
    Machine.createNetwork();
    MachineCluster.boot(Debian.TRIXIE.withPatroni(), "*_all.deb", FIRST, SECOND, ARBITER, WEB);
    ARBITER.type(
        """
        printf 'ETCD_%s_CLIENT_URLS=http://10.0.7.3:2379\\n' LISTEN ADVERTISE >/etc/default/etcd
        systemctl enable --now etcd""");
    for (Machine each : DATA) {
      each.type(script.apply(each));
      awaitLeader();
    }
    for (Machine each : List.of(FIRST, SECOND, ARBITER, WEB)) {
      each.type("dpkg --install regent.deb >/dev/null");
    }
    FIRST.sql("create role app login password '%s'".formatted(PASSWORD));
    FIRST.sql("create database app owner app");
    WEB.type("echo '%s' >/etc/haproxy/haproxy.cfg; systemctl restart haproxy".formatted(HAPROXY));
    awaitReplica(FIRST, SECOND);
  }

  /** Fixes the obstacle that the role app has a password. */
  public static void keepPassword() {
    FIRST.type(
        "mkdir -p -m 700 regent regent/secrets; echo %s >regent/secrets/app".formatted(PASSWORD));
  }

  /** Runs the manual's commands for the return of a database that was moved. */
  static void returnAcceptingChanges(Machine primary, Machine standby) {
    for (Machine each : List.of(ARBITER, primary, standby)) {
      each.type("regent setup --to-patroni --accept-changes");
    }
    standby.type(
        "patronictl -c $(ls %s /etc/patroni/patroni.yml 2>/dev/null) resume --wait"
            .formatted(YAML));
  }

  /** Returns the HTTP status of a health check at Patroni's port. */
  static String health(Machine machine, String path) {
    String curl = "curl -ksm 2 -o /dev/null -w '%%{http_code}' %s://%s:8008%s";
    String plain = WEB.tryToType(curl.formatted("http", machine.address(), path)).output();
    return plain.equals("000")
        ? WEB.tryToType(curl.formatted("https", machine.address(), path)).output()
        : plain;
  }

  static Machine awaitLeader() {
    return AWAIT.present(
        "a leader",
        TIMEOUT,
        () -> Machine.running(DATA).filter(it -> health(it, "/primary").equals("200")).findFirst());
  }

  /** Debian's clone script waits for a checkpoint, which this method requests. */
  static void awaitReplica(Machine leader, Machine replica) {
    String streams =
        "select count(*) from pg_stat_replication where state = 'streaming' and application_name = '%s'"
            .formatted(replica.name());
    AWAIT.until(
        replica.name() + " is Patroni's replica",
        TIMEOUT,
        () ->
            leader.sql("checkpoint").isEmpty()
                && leader.sql(streams).equals("1")
                && health(replica, "/replica").equals("200"));
  }

  static void makeSynchronous(Machine leader, Machine replica) {
    leader.type(CONTROL + "edit-config --force --set synchronous_mode=true");
    AWAIT.until("a synchronous replica", TIMEOUT, () -> health(replica, "/sync").equals("200"));
  }

  /** Starts a client that knows only the load balancer. */
  static RunningWriter throughHaproxy() {
    return RemoteWriter.start(WEB, PASSWORD, "localhost:5000");
  }

  /**
   * Starts a client that writes to every server that lets it. If two did, the rows of one would be
   * missing at the end.
   */
  static RunningWriter onEveryServer() {
    String hosts = String.join(",", DATA.stream().map(it -> it.address() + ":5432").toList());
    return RemoteWriter.start(WEB, PASSWORD, hosts, "--pinned", "--connections", "2");
  }

  /** Identifies a file of each data directory, which a clone would replace. */
  static List<String> inodes() {
    return DATA.stream()
        .map(
            it ->
                it.type(
                    "stat --format='%i %w' $(find /srv /var/lib/postgresql -path '*/base/1/1259')"))
        .toList();
  }

  /** Returns the lines of the page's section for one machine. */
  static List<String> commands(String section, Machine machine) {
    Stream.Builder<String> found = Stream.builder();
    MachineCluster.page(PAGE)
        .type(
            section,
            (name, lines) ->
                Optional.of(lines)
                    .filter(it -> name.equals(machine.name()))
                    .ifPresent(it -> it.lines().forEach(found::add)));
    return found.build().toList();
  }
}
