package dev.regent.node.instance.inspection;

import dev.regent.node.postgres.directory.PromotionMark;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.testing.fuzz.Parser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The parser of the promotion's marker file, for {@code FuzzTest}. */
public final class InspectionParsers {
  private InspectionParsers() {}

  public static Parser promotionMark(Path data) throws IOException {
    return Parser.ofFile(
            "promotion mark",
            Parser.bytes(List.of("7\n", "1000001 53\n")),
            data.resolve(PromotionMark.NAME),
            () -> new PromotionMark(data).read().isPresent())
        .rejectingWith(IOException.class)
        .rejectingWith(PostgresException.class)
        .withInvalid("", "x", "7 x", "-7");
  }
}
