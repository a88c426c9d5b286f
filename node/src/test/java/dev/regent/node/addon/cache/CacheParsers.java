package dev.regent.node.addon.cache;

import dev.regent.testing.fuzz.Gzip;
import dev.regent.testing.fuzz.Parser;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/** The parser of the primary's hot set, for {@code FuzzTest}. */
public final class CacheParsers {
  private CacheParsers() {}

  public static Parser hotSet() throws IOException {
    ByteArrayOutputStream sample = new ByteArrayOutputStream();
    try (HotSet.Writer writer = new HotSet.Writer(sample)) {
      BitSet blocks = BitSet.valueOf(new long[] {-1, 5});
      writer.add(new HotSet.Entry(new CachedFile("base/5/16384.1"), blocks, new BitSet()));
      writer.add(new HotSet.Entry(new CachedFile("pg_tblspc/7/PG_17/5/9_vm"), blocks, blocks));
    }
    return Parser.of(
            "hot set",
            List.of(Gzip.decompress(sample.toByteArray())),
            input -> {
              List<String> files = new ArrayList<>();
              new HotSet(List.of(input)).forEach(entry -> files.add(entry.file().inDatabase()));
              return !files.isEmpty();
            })
        .repairedBy(Gzip::compress)
        .rejectingWith(IOException.class);
  }
}
