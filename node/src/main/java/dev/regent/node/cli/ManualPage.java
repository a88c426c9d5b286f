package dev.regent.node.cli;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Renders a command's {@code --help} text as a man page.
 *
 * @see <a href="https://man7.org/linux/man-pages/man7/groff_man.7.html">groff_man(7)</a>
 */
public final class ManualPage {
  /** Footer lines that start with one of these prefixes become their own section. */
  private static final Map<String, String> SECTIONS =
      Map.of("Environment: ", "ENVIRONMENT", "Exit status: ", "EXIT STATUS");

  private final StringBuilder roff = new StringBuilder();

  private ManualPage() {}

  /** Returns all man pages, by file name. */
  public static Map<String, String> all(CommandLine regent) {
    Map<String, String> pages = new LinkedHashMap<>();
    Stream.concat(Stream.of(regent), regent.getSubcommands().values().stream())
        .map(CommandLine::getCommandSpec)
        .filter(command -> !command.helpCommand())
        .forEach(command -> pages.put(command.qualifiedName("-") + ".1", of(command)));
    return pages;
  }

  private static String of(CommandSpec command) {
    ManualPage page = new ManualPage();
    UsageMessageSpec help = command.usageMessage();
    String name = command.qualifiedName("-");
    page.request("TH " + name.toUpperCase(Locale.ROOT) + " 1 \"\" Regent");
    page.section("NAME", name + " - " + summary(command));
    page.section("SYNOPSIS", new Help(command, Ansi.OFF).synopsis(0).strip());
    page.section("DESCRIPTION", help.description());
    page.request("SH OPTIONS");
    for (PositionalParamSpec parameter : command.positionalParameters()) {
      page.item(parameter.paramLabel(), parameter.description());
    }
    for (OptionSpec option : command.options().stream().filter(it -> !it.hidden()).toList()) {
      String value = option.arity().max() == 0 ? "" : "=" + option.paramLabel();
      page.item(String.join(", ", option.names()) + value, option.description());
    }
    if (!command.subcommands().isEmpty()) {
      page.request("SH COMMANDS");
      command
          .subcommands()
          .forEach((each, line) -> page.item(each, summary(line.getCommandSpec())));
    }
    page.footer(help.footer());
    return page.roff.toString();
  }

  /** Returns the first sentence of the command's description, without the period. */
  private static String summary(CommandSpec command) {
    UsageMessageSpec help = command.usageMessage();
    return (help.header().length == 0 ? help.description() : help.header())
        [0].replaceFirst("\\.( .*)?$", "");
  }

  private void footer(String... lines) {
    Map<String, String> sections = new LinkedHashMap<>();
    List<String> notes = new ArrayList<>();
    for (String line : lines) {
      SECTIONS.keySet().stream()
          .filter(line::startsWith)
          .findAny()
          .ifPresentOrElse(
              begin -> sections.put(SECTIONS.get(begin), line.substring(begin.length())),
              () -> notes.add(line));
    }
    notes.removeIf(String::isEmpty);
    if (!notes.isEmpty()) {
      section("NOTES", notes.toArray(String[]::new));
    }
    sections.forEach(this::section);
  }

  private void section(String title, String... paragraphs) {
    request("SH " + title);
    for (int i = 0; i < paragraphs.length; i++) {
      if (i > 0) {
        request("PP");
      }
      text(paragraphs[i]);
    }
  }

  private void item(String term, String... description) {
    request("TP");
    request("B " + escaped(term));
    text(String.join(" ", description));
  }

  private void request(String line) {
    roff.append('.').append(line).append('\n');
  }

  /** Appends a line of text, escaped so that roff does not read it as a request. */
  private void text(String line) {
    roff.append("\\&").append(escaped(line)).append('\n');
  }

  /** Escapes hyphens, so that options can be copied into a shell. */
  private static String escaped(String text) {
    return text.replace("\\", "\\e").replace("-", "\\-");
  }
}
