package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ImageVariablesTest {
  @Test
  void theDatabaseIsNamedAfterTheUserAndAnEmptyVariableIsUnset() throws IOException {
    assertThat(new ImageVariables(Map.of("POSTGRES_USER", "shop", "POSTGRES_DB", "")).database())
        .isEqualTo("shop");
    assertThat(new ImageVariables(Map.of()).password()).isEmpty();
  }

  @Test
  void argumentsAreSplitAsInAShell() throws IOException {
    assertThat(
            new ImageVariables(
                    Map.of("POSTGRES_INITDB_ARGS", " -E UTF8  --icu-rules='&a < b' \"x y\""))
                .initdbArguments())
        .containsExactly("-E", "UTF8", "--icu-rules=&a < b", "x y");
  }

  @Test
  void mistakesNameTheVariable() {
    assertThatThrownBy(new ImageVariables(Map.of("POSTGRES_USER", "shop"))::password)
        .hasMessageContaining("also set POSTGRES_PASSWORD");
    assertThatThrownBy(
            new ImageVariables(Map.of("POSTGRES_DB", "a", "POSTGRES_DB_FILE", "b"))::database)
        .hasMessageContaining("both POSTGRES_DB and POSTGRES_DB_FILE");
    assertThatThrownBy(
            new ImageVariables(Map.of("POSTGRES_INITDB_ARGS", "--locale='C"))::initdbArguments)
        .hasMessageContaining("not closed");
    assertThat(new ImageVariables(Map.of("POSTGRES_HOST_AUTH_METHOD", "trust")).unsupported())
        .containsExactly(
            "POSTGRES_HOST_AUTH_METHOD has no effect: use regent.postgres.hba instead");
  }

  @Test
  void onlyAPasswordForPostgresAdmitsThatRoleFromOtherMachines() {
    assertThat(new ImageVariables(Map.of("POSTGRES_PASSWORD", "x")).admitSuperuser()).isTrue();
    assertThat(
            new ImageVariables(Map.of("POSTGRES_PASSWORD", "x", "POSTGRES_USER", "shop"))
                .admitSuperuser())
        .isFalse();
    assertThat(
            new ImageVariables(Map.of("POSTGRES_PASSWORD", "x", "POSTGRES_USER_FILE", "/missing"))
                .admitSuperuser())
        .isFalse();
    assertThat(new ImageVariables(Map.of("POSTGRES_PASSWORD", "")).admitSuperuser()).isFalse();
  }

  @Test
  void argumentsThatRegentOverridesAreReported() throws Exception {
    assertThat(
            new ImageVariables(
                    Map.of("POSTGRES_INITDB_ARGS", "-c shared_buffers=1GB --auth-host=md5"))
                .overriddenArguments())
        .satisfiesExactly(
            first -> assertThat(first).contains("regent.postgres.settings"),
            second -> assertThat(second).contains("regent.postgres.hba"));
    assertThat(
            new ImageVariables(Map.of("POSTGRES_INITDB_ARGS", "--lc-collate=C -k"))
                .overriddenArguments())
        .isEmpty();
  }
}
