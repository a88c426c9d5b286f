package dev.regent.node.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.network.tls.TestCertificates;
import dev.regent.node.observation.doctor.check.ExpiringCertificate;
import dev.regent.node.settings.Tls;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpareCredentialsTest {
  private static final MemberId ME = new MemberId("db");

  @TempDir private Path folder;

  private Tls issue() {
    TestCertificates certificates = new TestCertificates(folder);
    certificates.issue(ME, Instant.now());
    Tls tls = new Tls(true, certificates.folder(ME), folder.resolve("witness/spare"));
    SpareCredentials.refresh(tls);
    return tls;
  }

  private static void damage(Path file, String how) throws IOException {
    byte[] half = new byte[(int) Files.size(file) / 2];
    System.arraycopy(Files.readAllBytes(file), 0, half, 0, half.length);
    switch (how) {
      case "deleted" -> Files.delete(file);
      case "truncated" -> Files.write(file, half);
      case "zeroed" -> Files.write(file, new byte[half.length]);
      default -> Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(how));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "authority.crt, deleted",
    "authority.crt, truncated",
    "member.crt, zeroed",
    "member.key, truncated",
    "member.key, rw-rw----",
    "member.key, rw-r--r--"
  })
  void theCopyIsUsedAndReportedUntilTheFilesAreReplaced(String file, String how) throws Exception {
    Tls tls = issue();
    assertThat(SpareCredentials.folderInUse(tls)).isEqualTo(tls.folder());

    damage(tls.folder().resolve(file), how);
    SpareCredentials.refresh(tls);
    assertThat(SpareCredentials.folderInUse(tls)).isEqualTo(tls.spare());
    assertThat(new ExpiringCertificate(tls).findings().getFirst().problem())
        .contains("uses its copy in " + tls.spare(), file);

    issue();
    assertThat(SpareCredentials.folderInUse(tls)).isEqualTo(tls.folder());
    assertThat(tls.spare().resolve(Credentials.KEY))
        .hasSameBinaryContentAs(tls.folder().resolve(Credentials.KEY));
  }

  @Test
  void aDamagedCopyIsNotUsedAndIsWrittenAgain() throws Exception {
    Tls tls = issue();
    damage(tls.spare().resolve(Credentials.KEY), "rw-r--r--");
    SpareCredentials.refresh(tls);
    assertThat(Credentials.isKeyPrivate(tls.spare())).isTrue();

    damage(tls.spare().resolve(Credentials.KEY), "zeroed");
    damage(tls.folder().resolve(Credentials.KEY), "zeroed");
    assertThat(SpareCredentials.folderInUse(tls)).isEqualTo(tls.folder());
    assertThat(new ExpiringCertificate(tls).findings().getFirst().problem())
        .contains("would not start again");
  }
}
