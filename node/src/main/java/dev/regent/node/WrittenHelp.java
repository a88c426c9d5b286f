package dev.regent.node;

import dev.regent.node.cli.ManualPage;
import dev.regent.node.cli.Regent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/**
 * Writes the output of {@code --help} and {@code --version} to files at build time, so that the
 * {@code regent} script can print it without starting a JVM.
 */
public final class WrittenHelp {
  private WrittenHelp() {}

  /**
   * Writes the directories {@code man} and {@code help}. The arguments are their parent directory
   * and Regent's version.
   */
  public static void main(String... words) throws IOException {
    Path folder = Path.of(words[0]);
    write(folder.resolve("man"), ManualPage.all(Regent.forHelp(Main.addOns())));
    write(folder.resolve("help"), texts(words[1]));
  }

  /** Returns the help texts with ANSI colors, by command name. */
  static Map<String, String> texts(String version) {
    CommandLine regent = Regent.forHelp(Main.addOns());
    Map<String, String> texts = new LinkedHashMap<>();
    texts.put("regent", regent.getUsageMessage(Ansi.ON));
    regent
        .getSubcommands()
        .forEach((name, command) -> texts.put(name, command.getUsageMessage(Ansi.ON)));
    texts.put("version", Regent.versionLine(version) + "\n");
    return texts;
  }

  private static void write(Path folder, Map<String, String> texts) throws IOException {
    Files.createDirectories(folder);
    for (Map.Entry<String, String> text : texts.entrySet()) {
      Files.writeString(folder.resolve(text.getKey()), text.getValue());
    }
  }
}
