package dev.regent.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.WrittenSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ArbiterCommandTest {
  private static final int NOBODY = 65_534;

  @TempDir private Path folder;

  private static final class Taken implements NodeEntry {
    @Override
    public int run(NodeSettings settings, WrittenSettings written) {
      throw new AssertionError();
    }

    @Override
    public int runArbiter(Path clusters, InetSocketAddress page) throws IOException {
      throw new IOException("another process has it");
    }
  }

  private String refusal() {
    StringWriter said = new StringWriter();
    CommandLine command = new CommandLine(new ArbiterCommand(new Taken()));
    assertThat(command.setErr(new PrintWriter(said)).execute(folder.toString())).isOne();
    return said.toString();
  }

  @Test
  void aFolderThatCannotBeUsedIsOneLine() {
    assertThat(refusal()).hasLineCount(1).contains("another process has it");
  }

  @Test
  void rootWritesNothingIntoAnotherUsersFolder() throws IOException {
    assumeTrue(Files.getAttribute(folder, "unix:uid").equals(0));
    Files.setAttribute(folder, "unix:uid", NOBODY);

    assertThat(refusal()).contains("run this command as that user");
  }
}
