package dev.regent.playground.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberTest {
  @TempDir Path folder;

  @Test
  void theLogTailIsTheLast25Lines() throws IOException {
    Member member = new Member(MemberAddress.of(1, 0).getFirst(), folder, List.of());
    assertThat(member.logTail()).as("it never ran").isEmpty();

    List<String> output = IntStream.rangeClosed(1, 30).mapToObj(line -> "line " + line).toList();
    Files.write(member.log(), output);

    assertThat(member.logTail().lines()).isEqualTo(output.subList(5, 30));
  }
}
