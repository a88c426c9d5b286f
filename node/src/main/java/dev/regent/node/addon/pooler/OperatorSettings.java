package dev.regent.node.addon.pooler;

import dev.regent.protocol.text.PasswordText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of the operator's {@code pgbouncer.ini} files. The generated configuration cannot use
 * {@code %include} for these files, because PgBouncer resets every setting to its default at each
 * {@code [pgbouncer]} heading.
 *
 * @param main the lines that belong to {@code [pgbouncer]}, without that heading
 * @param otherSections all other sections, with their headings
 */
record OperatorSettings(String main, String otherSections) {
  static final OperatorSettings NONE = new OperatorSettings("", "");

  private static final Pattern HEADING = Pattern.compile("\\[\\s*([^\\]]*?)\\s*].*");
  private static final Pattern INCLUDE = Pattern.compile("%include\\s+(.+)");

  /** The same limit as PgBouncer's. */
  private static final int MAX_INCLUDE_DEPTH = 10;

  /** Reads those of the files that exist. Later files take precedence. */
  static OperatorSettings read(List<Path> files) throws IOException {
    Reader reader = new Reader();
    for (Path file : files) {
      if (Files.exists(file)) {
        reader.inMainSection = true;
        reader.read(file, 0);
      }
    }
    return new OperatorSettings(reader.main.toString(), reader.others.toString());
  }

  private static final class Reader {
    private final StringBuilder main = new StringBuilder();
    private final StringBuilder others = new StringBuilder();
    private boolean inMainSection = true;

    void read(Path file, int depth) throws IOException {
      if (depth > MAX_INCLUDE_DEPTH) {
        throw new IOException(file + ": %include is nested too deeply");
      }
      String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
      if (text.indexOf('\0') >= 0) {
        throw new IOException(file + " is not UTF-8: save it as UTF-8");
      }
      for (String line : PasswordText.withoutMark(text).lines().map(String::strip).toList()) {
        Matcher include = INCLUDE.matcher(line);
        Matcher heading = HEADING.matcher(line);
        if (include.matches()) {
          read(file.resolveSibling(include.group(1)), depth + 1);
        } else if (heading.matches()) {
          String name = heading.group(1).toLowerCase(Locale.ROOT);
          inMainSection = name.equals("pgbouncer");
          others.append(inMainSection ? "" : "[" + name + "]\n");
        } else {
          (inMainSection ? main : others).append(line).append('\n');
        }
      }
    }
  }
}
