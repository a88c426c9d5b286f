package dev.regent.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.Main;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ManualPageTest {
  private final Map<String, String> pages = ManualPage.all(Regent.forHelp(Main.addOns()));

  @Test
  void everyCommandHasAManPageWithItsOptions() {
    CommandLine regent = Regent.forHelp(Main.addOns());
    regent.getSubcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .filter(command -> !command.helpCommand())
        .forEach(
            command -> {
              assertThat(pages.get("regent.1"))
                  .contains(".B " + command.name().replace("-", "\\-") + "\n");
              assertThat(pages.get("regent-%s.1".formatted(command.name())))
                  .startsWith(".TH REGENT-" + command.name().toUpperCase(Locale.ROOT))
                  .contains(
                      command.options().stream()
                          .filter(option -> !option.hidden())
                          .map(option -> option.longestName().replace("-", "\\-"))
                          .toList());
            });
  }

  @Test
  void theManPageOfStatusHasTheExpectedText() {
    assertThat(pages.get("regent-status.1"))
        .isEqualTo(
            """
            .TH REGENT-STATUS 1 "" Regent
            .SH NAME
            \\&regent\\-status \\- Shows the primary, whether commits are safe, the next primary, and every member
            .SH SYNOPSIS
            \\&regent status [\\-hV] [\\-\\-json] [\\-\\-all[=HOST:PORT]] [\\-\\-colours=WHEN] [\\-\\-member=NAME]
            .SH DESCRIPTION
            \\&Shows the primary, whether commits are safe, the next primary, and every member.
            .SH OPTIONS
            .TP
            .B \\-\\-json
            \\&Print the member's JSON response unchanged.
            .TP
            .B \\-\\-member=NAME
            \\&Query only this member.
            .TP
            .B \\-\\-colours=WHEN
            \\&auto: on a terminal; always; never. Default: auto
            .TP
            .B \\-\\-all=HOST:PORT
            \\&List all clusters of the shared arbiter whose web UI is at this address, those with problems first. Default: 127.0.0.1:7625
            .TP
            .B \\-h, \\-\\-help
            \\&Show this help message and exit.
            .TP
            .B \\-V, \\-\\-version
            \\&Print version information and exit.
            .SH EXIT STATUS
            \\&0 a primary is ready, 1 none is, or no member answers.
            """);
  }
}
