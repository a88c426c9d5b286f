package dev.regent.node.addon.fleet.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.regent.testing.fuzz.Gzip;
import dev.regent.testing.fuzz.Parser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** The parsers of a shared arbiter's files, for {@code FuzzTest}. */
public final class FleetParsers {
  private FleetParsers() {}

  public static Parser bundle() {
    ByteBuffer archive = ByteBuffer.allocate(5 * 512);
    int at = 0;
    for (String name : List.of("./README", "./application.conf")) {
      archive.put(at, name.getBytes(UTF_8)).put(at + 124, "00000000011".getBytes(UTF_8));
      archive.put(at + 156, (byte) '0').put(at + 512, "regent {}".getBytes(UTF_8));
      at += 2 * 512;
    }
    return Parser.of(
            "bundle",
            List.of(archive.array()),
            input -> !Bundle.read(new ByteArrayInputStream(input)).files().isEmpty())
        .repairedBy(Gzip::compress)
        .rejectingWith(IOException.class)
        .withInvalid(new String(archive.array(), UTF_8).replaceFirst("(conf\0+)0", "$1-"));
  }

  public static Parser departure(Path folder) throws IOException {
    Path file = folder.resolve("shop.moving");
    return Parser.ofFile(
            "departure",
            Parser.bytes(List.of("{\"id\":\"1\",\"to\":\"2\",\"where\":\"/srv/arbiter\"}")),
            file,
            () -> !Departure.read(file).where().isEmpty())
        .rejectingWith(IOException.class)
        .withInvalid("", "null", "{}");
  }
}
