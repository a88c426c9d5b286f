package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.sql.RemoteFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class PsqlChunksTest {
  private static final int ROW = 64 << 10;

  /** The file was truncated and extended again between two rows. */
  @Test
  void aChunkEndsAtItsFirstShortRow() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream answer = new DataOutputStream(bytes);
    answer.write(new byte[19]);
    for (int length : new int[] {ROW, 8192, ROW}) {
      answer.writeShort(1);
      answer.writeInt(length);
      answer.write(new byte[length]);
    }
    answer.writeShort(-1);
    DataInputStream copy = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));

    assertThat(PsqlChunks.readRows(copy, new byte[RemoteFiles.CHUNK])).isEqualTo(ROW + 8192);
    assertThat(copy).isEmpty();
  }
}
