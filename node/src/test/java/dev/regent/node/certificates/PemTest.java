package dev.regent.node.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class PemTest {
  @TempDir Path folder;

  @Test
  void aKeyIsFoundAfterOtherText() throws Exception {
    PrivateKey key = KeyPairGenerator.getInstance("EC").generateKeyPair().getPrivate();
    Path file = Files.writeString(folder.resolve("key"), "Bag Attributes\n" + Pem.text(key));

    assertThat(Pem.privateKey(file, "EC")).isEqualTo(key);
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void manyHeadersWithoutAnEndAreRejectedInLinearTime() throws Exception {
    Path file =
        Files.writeString(folder.resolve("key"), "-----BEGIN PRIVATE KEY-----\n".repeat(100_000));

    assertThatThrownBy(() -> Pem.privateKey(file, "EC")).hasMessageContaining("does not contain");
  }
}
