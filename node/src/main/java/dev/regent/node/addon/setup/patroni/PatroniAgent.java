package dev.regent.node.addon.setup.patroni;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.SupervisorGuard;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.node.postgres.supervisors.SupervisorKind;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The Patroni of this machine. Setup talks to it through its own Python code, which supports every
 * DCS and every kind of authentication. Setup never writes to the DCS.
 *
 * @param python the interpreter that runs Patroni
 * @param environment the variables that configure Patroni
 */
public record PatroniAgent(
    String unit, Path configuration, String python, Map<String, String> environment) {
  /** Describes a running Patroni. Throws if setup could not stop it and start it again. */
  public static PatroniAgent of(Host host, Supervisor running) throws IOException {
    Path process = host.path("/proc/" + running.process().orElseThrow());
    PostgresUser postgres = new PostgresUser(host);
    String python = postgres.read(process.resolve("cmdline")).orElse("").split("\0", -1)[0];
    Optional<String> variables = postgres.read(process.resolve("environ"));
    if (running.unit().isEmpty()
        || running.configuration().isEmpty()
        || variables.isEmpty()
        || !python.matches("(.*/)?python[\\d.]*")) {
      throw new SetupException(
          "%s, but setup can take over only from a Patroni that has a configuration file and its"
              + " own systemd unit, and that runs in Python as the user postgres: pause Patroni,"
              + " and start it that way",
          running.describe());
    }
    Map<String, String> environment = new TreeMap<>();
    byte[] bytes = variables.get().getBytes(StandardCharsets.ISO_8859_1);
    for (String variable : new String(bytes, StandardCharsets.UTF_8).split("\0", -1)) {
      if (variable.matches("(?s)PATRONI_\\w+=.*")) {
        environment.put(variable.split("=", 2)[0], variable.split("=", 2)[1]);
      }
    }
    return new PatroniAgent(
        running.unit().get(), running.configuration().get(), python, environment);
  }

  /** Reads the configuration and the DCS, and asks each member's API. Patroni may be stopped. */
  public PatroniCluster view(Host host) throws IOException {
    // Unlike PlainJson, this mapper leaves the passwords unchanged.
    return new PatroniCluster(new ObjectMapper().readTree(call(host, "view", false)));
  }

  /** Keeps Patroni from starting. It keeps running. */
  public void block(Host host) throws IOException {
    new SupervisorGuard(host).block(supervisor());
  }

  /** Lets Patroni start again, and blocks until its PostgreSQL runs in this role. */
  public void start(Host host, boolean primary) throws IOException {
    new SupervisorGuard(host).release(supervisor());
    new Units(host).control("start", unit);
    call(host, "start", primary);
  }

  /** Returns the configuration's present path, which differs while Patroni is blocked. */
  public Path currentConfiguration() {
    return Files.exists(configuration) ? configuration : SupervisorGuard.disabled(configuration);
  }

  /** Returns a command of patronictl for the operator. */
  public String control(String arguments) {
    return "patronictl -c %s %s".formatted(currentConfiguration(), arguments);
  }

  private Supervisor supervisor() {
    return new Supervisor(
        SupervisorKind.PATRONI,
        Optional.of(unit),
        true,
        Optional.empty(),
        Optional.of(configuration),
        List.of(),
        List.of());
  }

  private String call(Host host, String action, boolean primary) throws IOException {
    Map<String, Object> request =
        Map.of(
            "action", action,
            "primary", primary,
            "configuration", currentConfiguration().toString(),
            "environment", environment);
    String input =
        new String(PlainJson.mapper().writeValueAsBytes(request), StandardCharsets.ISO_8859_1);
    Programs.Result result =
        new PostgresUser(host).programs().run(List.of(python, "-c", script()), input);
    if (!result.succeeded()) {
      throw new SetupException(
          "Patroni has failed: %s\nCheck journalctl -u %s and %s, then run this command again",
          result.errors().strip().replaceFirst("(?s).*\n", ""), unit, control("list"));
    }
    return result.text();
  }

  private static String script() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(PatroniAgent.class.getResourceAsStream("/setup/patroni.py"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
