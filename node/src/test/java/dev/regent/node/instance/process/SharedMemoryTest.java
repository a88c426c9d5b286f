package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedMemoryTest {
  private static Stream<String> maps() {
    return Stream.of(
        "7f0000000000-7f0010000000 rw-s 00000000 00:10 1027 /anon_hugepage (deleted)",
        "7f1000000000-7f1000800000 rw-s 00000000 00:01 1028 /dev/zero (deleted)",
        "7f2000000000-7f2000800000 r-xp 00000000 08:01 1029 /usr/lib/libc.so.6");
  }

  @Test
  void theSizeCountsTheSharedMemoryThatAServerFreesOnExit() {
    assertThat(SharedMemory.of(maps(), false)).isEqualTo(256 + 8);
    assertThat(SharedMemory.of(maps(), true)).isEqualTo(256);
  }
}
