package dev.regent.playground;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.playground.cluster.Cluster;
import dev.regent.protocol.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The proxy and the poolers of an application's machine, and the addresses that they offer. */
final class ApplicationServer implements AutoCloseable {
  private static final Path TOOLS = Path.of("../target/tools/bin").toAbsolutePath().normalize();

  private final ProcessCluster cluster;
  private final Cluster processes;
  private final List<Process> started = new ArrayList<>();

  /** Skips the test if there is no PgBouncer. */
  ApplicationServer(ProcessCluster cluster) {
    assumeTrue(
        Files.isExecutable(TOOLS.resolve("pgbouncer"))
            || Files.isExecutable(Path.of("/usr/sbin/pgbouncer")),
        "pgbouncer is neither in target/tools/bin nor in /usr/sbin");
    this.cluster = cluster;
    this.processes = cluster.processes();
  }

  /** Returns the multi-host URLs that {@code regent url} prints. */
  Address direct() throws Exception {
    return new Address("direct", 0, printedUrls("--hosts=inside"));
  }

  /** Starts {@code regent proxy}, and returns the URLs that {@code regent url} prints for it. */
  Address startProxy() throws Exception {
    int port = FreePorts.choose();
    start(port, "proxy", "--read-port=0");
    String where = "--proxy=127.0.0.1:" + port;
    Map<String, String> urls = printedUrls(where);
    urls.put("NODE_POSTGRES_URL", url(where, "--for=node-postgres-url").out().strip());
    return new Address("proxy", port, urls);
  }

  /** Starts {@code regent proxy} with the default limit for the lag, and returns its read port. */
  int startReadProxy() throws IOException {
    int readPort = FreePorts.choose();
    start(FreePorts.choose(), "proxy", "--read-port=" + readPort);
    return readPort;
  }

  private Map<String, String> printedUrls(String where) throws Exception {
    JsonNode printed = url(where, "--json").json();
    return new HashMap<>(
        Map.of(
            "LIBPQ_URL", printed.get("libpq").asText(),
            "JDBC_URL", printed.get("jdbc").asText(),
            "POSTGRES_JS_URL", url(where, "--for=postgres-js").out().strip()));
  }

  private Operator.Outcome url(String where, String format) throws Exception {
    return new Operator(processes, "arbiter").exec("url", where, format);
  }

  /** Starts {@code regent pooler} with these lines as its {@code pgbouncer.ini}. */
  Address startPooler(String ini) throws IOException {
    int port = FreePorts.choose();
    Path folder = Files.createDirectory(poolerFolder(port));
    Files.writeString(folder.resolve("pgbouncer.ini"), ini);
    Files.createDirectory(folder.resolve("passwords"));
    for (String role : List.of("app", "regent_pooler")) {
      Files.copy(
          processes.passwordFile().resolveSibling(role), folder.resolve("passwords/" + role));
    }
    Files.copy(
        processes.folder().resolve("certificates/authority.crt"),
        Files.createDirectory(folder.resolve("tls")).resolve("authority.crt"));
    processes.plan().account().takeOwnership(folder);
    start(port, "pooler", "--folder=" + folder, "--run=" + folder);
    String rest = "127.0.0.1:%d/app?sslmode=disable".formatted(port);
    String url = "postgresql://app@" + rest;
    return new Address(
        "pooler",
        port,
        Map.of(
            "LIBPQ_URL", url, "NODE_POSTGRES_URL", url, "JDBC_URL", "jdbc:postgresql://" + rest));
  }

  /** The name is short, because the path of a Unix socket may have only 107 characters. */
  Path poolerFolder(int port) {
    return processes.folder().resolve("p" + port);
  }

  private void start(int port, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(processes.installation().program("node", List.of()));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--listen=127.0.0.1", "--port=" + port));
    processes
        .dataMembers()
        .forEach(
            member ->
                command.add(
                    member.postgresAddress()
                        + member.managementAddress().replace("127.0.0.1", "")));
    Path log = processes.folder().resolve("%s-%d.log".formatted(arguments[0], port));
    ProcessBuilder builder =
        new ProcessBuilder(processes.plan().account().command(command))
            .directory(processes.folder().toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().merge("PATH", TOOLS.toString(), (path, tools) -> tools + ":" + path);
    started.add(builder.start());
    cluster.await(arguments[0] + " has found the primary", now -> contains(log, "routing clients"));
  }

  private static boolean contains(Path log, String text) {
    try {
      return Files.readString(log).contains(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    started.forEach(Process::destroy);
    started.forEach(process -> process.onExit().join());
  }
}
