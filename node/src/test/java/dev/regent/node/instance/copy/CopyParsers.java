package dev.regent.node.instance.copy;

import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.fuzz.Parser;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/** The parsers of the files that a clone or a rewind reads, for {@code FuzzTest}. */
public final class CopyParsers {
  private CopyParsers() {}

  public static Parser slotState() {
    ByteBuffer state = ByteBuffer.allocate(200).order(ByteOrder.nativeOrder());
    state.putInt(8, 5).putInt(80, 5).putLong(112, 100).put(194, (byte) 1);
    return Parser.of(
        "slot state",
        List.of(state.array()),
        input -> LogicalSlots.isValid(input) && FormerSlots.survives(input, new Lsn(200)));
  }

  /** The input is the path of a file, and the page in that file is damaged. */
  public static Parser pageChecksums() {
    ByteBuffer page = ByteBuffer.allocate(8192).putShort(14, (short) 1);
    return Parser.ofText(
            "path of a data file",
            List.of("base/5/16384.1", "global/1262_vm"),
            path -> !new PageChecksums(true, Lsn.ZERO).areValid(path, 0, page))
        .withInvalid("base/5/1." + "9".repeat(20));
  }
}
