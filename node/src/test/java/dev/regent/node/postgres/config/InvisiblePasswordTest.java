package dev.regent.node.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InvisiblePasswordTest {
  @Test
  void aZeroWidthSpaceBlocksAPasswordChangeButNotAStart(@TempDir Path folder) throws IOException {
    Files.writeString(folder.resolve("app"), "pasted\u200Bsecret\n");
    Secrets secrets = new Secrets(folder, folder.resolve("data"));

    assertThat(secrets.password("app")).isEqualTo("pasted\u200Bsecret");
    assertThatThrownBy(() -> secrets.requireExact("app")).hasMessageContaining("U+200B");
  }
}
