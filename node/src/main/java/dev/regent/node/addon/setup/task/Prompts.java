package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.SetupException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;

/** Asks the operator for the members of a new cluster. */
final class Prompts {
  private final Host host;
  private final BufferedReader input =
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));

  Prompts(Host host) {
    this.host = host;
  }

  List<ListedMember> members() throws IOException {
    String name =
        Files.readString(host.path("/proc/sys/kernel/hostname")).strip().replaceFirst("\\..*", "");
    String address = host.network().addresses().stream().findFirst().orElse("");
    return List.of(
        ask(ListedMember.DATA, "This machine", name + "=" + address),
        ask(ListedMember.DATA, "The other database's machine", ""),
        ask(ListedMember.ARBITER, "The arbiter's machine, which has no database", ""));
  }

  private ListedMember ask(String role, String question, String proposal) throws IOException {
    host.say("%s, as NAME=HOST%s:", question, proposal.isEmpty() ? "" : " [" + proposal + "]");
    String answer = input.readLine();
    if (answer == null) {
      throw new SetupException(
          "no input: pass the members with --data and --arbiter (see regent setup --help)");
    }
    return ListedMember.parse(role, answer.isBlank() ? proposal : answer.strip());
  }
}
