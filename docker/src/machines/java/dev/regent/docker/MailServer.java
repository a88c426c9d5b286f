package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Await;
import dev.regent.testing.cluster.TestCluster;
import java.time.Duration;
import java.util.List;

/** Debian's aiosmtpd on a machine. It stores every message, and forwards none. */
record MailServer(Machine machine) {
  private static final String MAILBOX = "/var/mail/received";

  /** Installs and starts the server, and waits until it listens. */
  static MailServer start(Machine machine) {
    machine.type(
        """
        apt-get install --no-install-recommends python3-aiosmtpd >/dev/null
        systemd-run --unit=mail python3 -m aiosmtpd --nosetuid --listen %s:25 --class aiosmtpd.handlers.Mailbox %s"""
            .formatted(machine.address(), MAILBOX));
    new Await()
        .untilAsserted(
            TestCluster.TIMEOUT,
            () ->
                assertThat(machine.type("ss -Hltn; journalctl --unit=mail"))
                    .contains(machine.address() + ":25 "));
    return new MailServer(machine);
  }

  /** Waits for a message that contains all these texts. */
  void awaitMessage(String... texts) {
    new Await(Duration.ofSeconds(1))
        .untilAsserted(
            TestCluster.TIMEOUT,
            () -> assertThat(messages()).anySatisfy(each -> assertThat(each).contains(texts)));
  }

  private List<String> messages() {
    String all =
        machine.type("find %s/new -type f -exec cat {} ';' -printf '\\0'".formatted(MAILBOX));
    return List.of(all.split("\0", -1));
  }
}
