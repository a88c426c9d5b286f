package dev.regent.node.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SyncfsTest {
  @ParameterizedTest
  @CsvSource({
    "4.18.0,false",
    "5.7.19,false",
    "5.8.0,true",
    "5.10.0,true",
    "6.1.0,true",
    "'',false"
  })
  void onlyAKernelThatReportsWriteErrorsIsReliable(String kernel, boolean isReliable) {
    assertThat(Syncfs.isReliableOn(kernel)).isEqualTo(isReliable);
  }

  @Test
  void programsBeforePostgreSql17GetNoSyncMethod() {
    assertThat(Syncfs.optionsFor(16)).isEmpty();
  }
}
