package dev.regent.node.postgres.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.config.KeptFiles;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForeignFilesTest {
  @Test
  void aSocketIsMovedOnlyOnceNoServerListensOnIt(@TempDir Path folder) throws IOException {
    Path data = Files.createDirectory(folder.resolve("data"));
    Path socket = data.resolve(".s.PGSQL.5432");
    ForeignFiles files = new ForeignFiles(data, new KeptFiles(data));
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(socket));
      files.moveUnreadable();
      assertThat(socket).exists();
    }

    files.moveUnreadable();

    assertThat(socket).doesNotExist();
    assertThat(folder.resolve("data.kept/files/.s.PGSQL.5432.1")).exists();
  }
}
