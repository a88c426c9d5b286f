package dev.regent.node.cli.admin;

import com.typesafe.config.Config;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.MoveRequest;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.consensus.witness.RecordedAddresses;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Records the configured addresses after one member or the whole cluster has moved. The command
 * runs on a stopped member.
 */
@Command(
    name = "readdress",
    description =
        "Records the addresses in this stopped member's configuration, after this member or the whole cluster has moved to other addresses.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Whole cluster: stop all members, correct the addresses in each configuration, and run this command on every member before you start any of them.",
      "One member: stop it, correct its host in its configuration, and run this command on it with --this-member. The other members keep running.",
      "Exit status: 0 done, 1 refused (nothing was changed) or not finished in time."
    })
public final class ReaddressCommand extends ResultCommand {
  @Option(
      names = "--this-member",
      description = "Only this member has moved: tell the running cluster its new host.")
  private boolean thisMember;

  public ReaddressCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    NodeSettings settings = settings();
    MemberId me = settings.me().name();
    if (new NodeClient(settings).status().isPresent()) {
      return notDone("the node of %s is running: stop it first".formatted(me));
    }
    Optional<String> unfit = unfitCertificate(settings);
    if (unfit.isPresent()) {
      return notDone(unfit.get());
    }
    try {
      return thisMember
          ? tellCluster(settings)
          : done(
              me,
              RecordedAddresses.replace(
                  settings.witnessDirectory(), settings.hash(), me, settings.memberList()));
    } catch (IllegalStateException e) {
      return notDone(String.valueOf(e.getMessage()));
    }
  }

  /** The node of a data member does not start with a certificate for another host. */
  private static Optional<String> unfitCertificate(NodeSettings settings) {
    Member me = settings.me();
    try {
      return me.role() == Role.ARBITER
              || !settings.tls().enabled()
              || Credentials.read(settings.tls().folder()).isFor(me.host())
          ? Optional.empty()
          : Optional.of(
              "the certificate of %s is not valid for %s: create a new one with regent certificates --member %1$s=%2$s, and copy it to %3$s"
                  .formatted(me.name(), me.host(), settings.tls().folder()));
    } catch (IOException | GeneralSecurityException e) {
      return Optional.of(
          "no usable certificates in %s: %s"
              .formatted(settings.tls().folder(), Failures.describeRootCause(e)));
    }
  }

  private int tellCluster(NodeSettings settings) throws InterruptedException {
    Member me = settings.me();
    // A machine without the witness record has forgotten this member's votes (S2).
    if (!RecordedAddresses.exist(settings.witnessDirectory(), settings.hash(), me.name())) {
      return notDone(
          "%s has no witness record of %s: add a new machine under a new name with regent add"
              .formatted(settings.witnessDirectory(), me.name()));
    }
    if (!settings.tls().enabled()) {
      return notDone(
          "without TLS, members accept no commands from other machines: stop all members, and run regent readdress on each");
    }
    return MoveRequest.send(settings, me.host())
        .map(this::notDone)
        .orElseGet(() -> done(me.name(), List.of(me)));
  }

  private int done(MemberId me, List<Member> moved) {
    moved.forEach(member -> say("%s is now at %s".formatted(member.name(), member.host())));
    if (moved.isEmpty()) {
      say("%s already uses the configured addresses".formatted(me));
    }
    printJson(new Readdressed(moved.stream().map(it -> it.name().name()).toList()));
    return ExitStatus.OK;
  }

  record Readdressed(List<String> changed) {}
}
