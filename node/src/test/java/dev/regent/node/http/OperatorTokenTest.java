package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OperatorTokenTest {
  @TempDir private Path folder;

  @Test
  void aSymbolicLinkOfTheFilesOwnerIsFollowed() throws IOException {
    Path file = Files.writeString(folder.resolve("token"), "sesame\n");
    Path link = Files.createSymbolicLink(folder.resolve("link"), file);
    assertThat(OperatorToken.read(link).header()).isEqualTo("Bearer sesame");
  }

  /**
   * Otherwise root could send the start of one of its own files to any process that listens on the
   * port.
   */
  @Test
  void rootDoesNotFollowASymbolicLinkOfAnotherUser() throws IOException {
    assumeTrue(Files.getAttribute(folder, "unix:uid").equals(0), "only root can make such a link");
    Path file = Files.writeString(folder.resolve("shadow"), "secret");
    Path link = Files.createSymbolicLink(folder.resolve("operator.token"), file);
    Files.setAttribute(link, "unix:uid", 65534, LinkOption.NOFOLLOW_LINKS);
    assertThatIOException()
        .isThrownBy(() -> OperatorToken.read(link))
        .withMessageContaining("another user's");
  }
}
