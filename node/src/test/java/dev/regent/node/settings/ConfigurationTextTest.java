package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files as editors and people write them. */
class ConfigurationTextTest {
  private static final String MEMBERS =
      """
      regent.member = b
      regent.members = [
        {name = a, role = data, host = 127.0.0.1}, {name = b, role = data, host = 127.0.0.2}
        {name = c, role = arbiter, host = 127.0.0.3}
      ]
      """;

  @TempDir private Path folder;

  private Path save(String text, Charset encoding) throws IOException {
    return Files.write(folder.resolve("application.conf"), text.getBytes(encoding));
  }

  private static Config load(Path file) {
    return SettingsReader.loadOwn(Optional.of(file));
  }

  @ParameterizedTest
  @CsvSource({"UTF-16, ''", "UTF-16LE, ''", "UTF-16LE, \uFEFF", "UTF-16BE, ''"})
  void aUtf16FileIsRejectedWithItsEncoding(Charset encoding, String mark) throws Exception {
    Path file = save(mark + MEMBERS, encoding);
    assertThatThrownBy(() -> load(file))
        .isInstanceOf(SettingsException.class)
        .hasMessage(file + " is saved as UTF-16: save it as UTF-8");
    assertThat(SettingsReader.readLeniently(() -> load(file)).settings().members()).hasSize(3);
  }

  @Test
  void aByteOrderMarkIsIgnored() throws Exception {
    Path file = save("\uFEFF" + MEMBERS, StandardCharsets.UTF_8);
    assertThat(load(file).getList("regent.members")).hasSize(3);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          regent.timing.lease = 1,5s                                      | write 1.5s, with a decimal point
          regent { timing { lease = 1,5s } }                              | write 1.5s, with a decimal point
          regent.postgres.settings.work_mem =                             | the value is missing: add one, or remove the line
          regent.postgres.settings.search_path = 'a, b'                   | write "a, b", in double quotes
          regent.postgres.settings.search_path = '"$user", public'        | write "\\"$user\\", public", in double quotes
          regent.postgres.settings.search_path = "$user", public          | write "\\"$user\\", public", in double quotes
          regent.postgres.settings.datestyle = iso, mdy                   | write "iso, mdy", in double quotes
          regent.postgres.settings.archive_command = 'cp %p /a\\ b/%f'    | put the whole value in double quotes, and write \\" for each double quote inside it
          regent.management.former-operators = alice, bob                 | write the list in brackets, as ["a", "b"]
          regent.postgres.settings.search_path = “a, b”                   | the line has typographic quotes: use straight double quotes
          """)
  void aSyntaxErrorIsReportedWithItsLine(String line, String mistake) throws Exception {
    Path file =
        save(MEMBERS + line + "\n# A comment.\nregent.cluster = orders\n", StandardCharsets.UTF_8);
    assertThatThrownBy(() -> load(file)).hasMessage("%s:6: %s".formatted(file, mistake));
    SettingsReader.Lenient legible = SettingsReader.readLeniently(() -> load(file));
    assertThat(legible.mistake()).hasValue("%s:6: %s".formatted(file, mistake));
    assertThat(legible.settings().me().host()).isEqualTo("127.0.0.2");
  }

  /** The defaults locate the local node, which knows the other members. */
  @Test
  void lenientReadingOfAnUnparsableFileUsesTheDefaults() throws Exception {
    Path file = save("regent { members = [ {", StandardCharsets.UTF_8);
    SettingsReader.Lenient legible = SettingsReader.readLeniently(() -> load(file));
    assertThat(legible.mistake()).isPresent();
    assertThat(legible.settings().management().port()).isEqualTo(7626);
  }
}
