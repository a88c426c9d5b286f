package dev.regent.node.cli.admin;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.cli.command.LocalNodeClient;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.core.witness.RecordedAddresses;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;

/**
 * Copies the members' addresses from the configuration file into the cluster state of a stopped
 * member. Operators run it after the whole cluster has moved to new addresses.
 */
@Command(
    name = "readdress",
    description =
        "Makes this stopped member use the addresses in its configuration, after the whole cluster has moved to other addresses.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Stop all members, correct the addresses in each configuration, and run this command on every member before you start any of them.",
      "Exit status: 0 done, 1 refused (nothing was changed)."
    })
public final class ReaddressCommand extends ResultCommand {
  public ReaddressCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    NodeSettings settings = settings();
    MemberId me = settings.me().name();
    if (new LocalNodeClient(settings).status().isPresent()) {
      return notDone("the node of %s is running: stop it first".formatted(me));
    }
    List<Member> moved;
    try {
      moved =
          RecordedAddresses.replace(
              settings.witnessDirectory(), settings.hash(), me, settings.memberList());
    } catch (IllegalStateException e) {
      return notDone(String.valueOf(e.getMessage()));
    }
    moved.forEach(member -> say("%s is now at %s".formatted(member.name(), member.host())));
    if (moved.isEmpty()) {
      say("%s already uses the configured addresses".formatted(me));
    }
    if (json) {
      print(Json.line(new Readdressed(moved.stream().map(it -> it.name().name()).toList())));
    }
    return ExitStatus.OK;
  }

  record Readdressed(List<String> changed) {}
}
