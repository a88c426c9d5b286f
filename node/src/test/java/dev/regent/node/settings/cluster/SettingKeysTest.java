package dev.regent.node.settings.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.SettingsReader;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingKeysTest {
  /** Returns the value that a member passes to PostgreSQL for this stored cluster setting. */
  static String applied(String name, String stored) {
    Map<String, String> values = Map.of(SettingKeys.of(name), stored);
    return SettingsReader.readStrictly(Overlay.with(Statuses.config(1), values))
        .postgres()
        .own()
        .getOrDefault(name, "(ignored)");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          search_path              | 'app', 'public'           | app, public
          search_path              | '$user', Public, 'My App' | "$user", public, "My App"
          search_path              | 'app, public'             | app, public
          search_path              | 'app, public';            | "app, public"
          search_path              | "$user", "it's", Public   | "$user", "it's", Public
          search_path              | ''                        | ~~
          shared_preload_libraries | 'pgaudit','auto_explain'  | pgaudit, auto_explain
          datestyle                | 'ISO', DMY                | ISO, dmy
          work_mem                 | '16MB'  # for reports     | 16MB
          work_mem                 | 16MB # for reports        | 16MB
          work_mem                 | "16MB"                    | 16MB
          log_line_prefix          | ~%m # [%p] ~              | ~%m # [%p] ~
          event_source             | '''a\\\\'''               | 'a\\'
          event_source             | '\\303\\274'              | ü
          event_source             | 'default'                 | default
          event_source             | it's                      | it's
          timezone_abbreviations   | Default                   | Default
          """)
  void aValueMeansWhatItMeansInPostgres(String name, String typed, String value) {
    assertThat(applied(name, SettingKeys.storedForm(SettingKeys.of(name), typed))).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          search_path  | DEFAULT         | regent config unset search_path
          search_path  | 'marker' 'b'    | a list of names is expected
          search_path  | $user, 'marker' | a list of names is expected
          search_path  | ["marker","b"]  | a list of names is expected
          search_path  | marker, public; | semicolon or a comment
          event_source | marker #1       | semicolon or a comment
          event_source | 'marker', 'b'   | takes only one value
          event_source | 'marker's'      | each quote inside doubled
          event_source | E'marker'       | one pair of single quotes
          event_source | $$marker$$      | one pair of single quotes
          """)
  void anotherNotationIsRejectedWithTheCorrectForm(String name, String typed, String form) {
    assertThatThrownBy(() -> SettingKeys.storedForm(SettingKeys.of(name), typed))
        .hasMessageContaining(form)
        .hasMessageNotContaining("marker");
  }

  @Test
  void theValuesThatAnEarlierReleaseHasStoredKeepTheirMeaning() {
    assertThat(applied("search_path", "'app', 'public'")).isEqualTo("'app', 'public'");
    assertThat(applied("search_path", "default")).isEqualTo("default");
    assertThat(applied("event_source", "'a\\tb'")).isEqualTo("a\\tb");
  }

  @Test
  void aValueAtTheLimitIsReadAndAnyOtherIsRejectedWithTheLimit() {
    String key = SettingKeys.of("search_path");
    assertThat(SettingKeys.storedForm(key, "'a',".repeat(1999) + "'bc'")).endsWith("a, a, bc");
    assertThat(SettingKeys.storedForm(key, "a,".repeat(3999) + "bc")).hasSize(8000);
    assertThatThrownBy(() -> SettingKeys.storedForm(key, "a".repeat(8001)))
        .hasMessageContaining("8000");
    assertThat(AllowedSettings.objection("postgres.hba", "[".repeat(3999) + "]".repeat(3999)))
        .hasValueSatisfying(it -> assertThat(it).contains("32 levels"));
  }
}
