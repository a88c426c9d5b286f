package dev.regent.node.addon.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CachedFileTest {
  @Test
  void listsPermanentRelationsInAllTablespaces(@TempDir Path data) throws IOException {
    for (String name :
        List.of(
            "base/5/7.1",
            "base/5/7",
            "base/5/7_vm",
            "base/5/8_init",
            "base/5/t3_9",
            "base/5/PG_VERSION",
            "base/pgsql_tmp/1",
            "pg_tblspc/9/PG_17_202406281/5/10")) {
      Files.createDirectories(data.resolve(name).getParent());
      Files.createFile(data.resolve(name));
    }
    assertThat(CachedFile.list(data))
        .extracting(CachedFile::inDatabase)
        .containsExactlyInAnyOrder("5/7", "5/7.1", "5/7_vm", "5/10");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/base/5/7", "base/5/../../../7", "pg_hba.conf", "base/5/7\n"})
  void rejectsOtherPaths(String path) {
    assertThatIllegalArgumentException().isThrownBy(() -> new CachedFile(path));
  }
}
