package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.SetupException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The option {@code --lease} of a new cluster.
 *
 * @param value an empty text for the default
 */
record LeaseOption(String value) {
  /** Only x86 has the flag in {@code cpuinfo}, so the firmware's vendor counts too. */
  private static final Pattern VIRTUAL =
      Pattern.compile("\\bhypervisor\\b|^(QEMU|VMware|Amazon EC2|Google|Microsoft)");

  /** Returns the text of {@code application.conf} with this lease. */
  String addTo(String configuration) {
    if (value.isEmpty()) {
      return configuration;
    }
    if (!value.matches("[1-9]\\d{2,3}ms|[1-5]?\\d(\\.\\d+)?s") || value.matches("0(\\.0\\d*)?s")) {
      throw new SetupException("--lease needs a duration below a minute, such as 900ms or 5s");
    }
    return configuration + "regent.timing.lease = " + value + "\n";
  }

  /** Explains the default lease if this is a virtual machine, whose pauses come without warning. */
  Optional<String> advice(Host host) throws IOException {
    for (String name : new String[] {"/proc/cpuinfo", "/sys/class/dmi/id/sys_vendor"}) {
      Path file = host.path(name);
      if (value.isEmpty()
          && Files.isReadable(file)
          && VIRTUAL.matcher(Files.readString(file)).find()) {
        return Optional.of(
            "This is a virtual machine: a snapshot or migration that pauses the primary for 0.9 s"
                + " causes a failover. To wait longer, run regent config set timing.lease 5s later.");
      }
    }
    return Optional.empty();
  }
}
