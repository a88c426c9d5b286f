package dev.regent.node.addon.pooler.polling;

import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The arguments that {@code regent pooler} and {@code regent proxy} share. */
public final class CommonOptions {
  @Parameters(
      paramLabel = "MEMBER",
      arity = "0..*",
      description =
          "A data member: HOST, HOST:PORT or HOST:PORT:STATUS-PORT. Default: the lines of FOLDER/members")
  private List<String> members = List.of();

  @Option(
      names = "--listen",
      paramLabel = "ADDRESS",
      description = "The address to listen on, or * for all addresses. Default: ${DEFAULT-VALUE}")
  private String listen = "localhost";

  public String listen() {
    return listen;
  }

  /** Returns the source of the member list. An unusable list is reported as wrong usage. */
  public MemberSource members(CommandSpec command, Path folder) {
    MemberSource source = new MemberSource(members, folder.resolve("members"));
    try {
      source.read();
    } catch (IllegalArgumentException | IOException e) {
      throw new ParameterException(command.commandLine(), Failures.describe(e), e);
    }
    return source;
  }
}
