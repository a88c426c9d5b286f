package dev.regent.node.addon.fleet.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ArbiterCommandTest {
  private static final int NOBODY = 65_534;

  @TempDir private Path folder;

  private String refusal() {
    StringWriter output = new StringWriter();
    CommandLine command =
        new CommandLine(
            new ArbiterCommand(
                (clusters, page) -> {
                  throw new IOException("another process has it");
                }));
    assertThat(command.setErr(new PrintWriter(output)).execute(folder.toString())).isOne();
    return output.toString();
  }

  @Test
  void anUnusableFolderIsReportedInOneLine() {
    assertThat(refusal()).hasLineCount(1).contains("another process has it");
  }

  @Test
  void rootWritesNothingIntoAnotherUsersFolder() throws IOException {
    assumeTrue(Files.getAttribute(folder, "unix:uid").equals(0));
    Files.setAttribute(folder, "unix:uid", NOBODY);

    assertThat(refusal()).contains("run this command as that user");
  }
}
