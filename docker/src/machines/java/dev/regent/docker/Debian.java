package dev.regent.docker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;

/** A Debian release for the simulated machines. */
public enum Debian {
  BOOKWORM("15"),
  TRIXIE("17");

  private static final Path RECIPE = Path.of("src/machines/machine.Dockerfile");

  /** The major version of its PostgreSQL. */
  final String postgres;

  Debian(String postgres) {
    this.postgres = postgres;
  }

  /** Builds the image of a machine without PostgreSQL, and returns its name. */
  public String plain() {
    return image("plain");
  }

  /** Builds the image of a machine that runs Debian's PostgreSQL, and returns its name. */
  public String withPostgres() {
    return image("database");
  }

  /** Builds the image of a machine with Patroni, etcd, HAProxy and Java, and returns its name. */
  String withPatroni() {
    return image("patroni");
  }

  /** Builds the image of a machine with PostgreSQL, a kernel and QEMU, and returns its name. */
  String withKernel() {
    return image("kernel");
  }

  /** Builds the image of a machine with the name server dnsmasq, and returns its name. */
  public String withNameServer() {
    return image("names");
  }

  /** Adapts a script that is written for PostgreSQL 17, as the manual's commands are. */
  String versioned(String script) {
    return script.replaceAll("\\b17(?=[/ -]main)", postgres);
  }

  private String image(String target) {
    String release = name().toLowerCase(Locale.ROOT);
    String tag = "%s-machines-%s-%s".formatted(Compose.PROJECT, release, target);
    Program.build(
        Duration.ofMinutes(10),
        RECIPE,
        tag,
        "--build-arg=RELEASE=" + release,
        "--target=" + target);
    return tag;
  }
}
