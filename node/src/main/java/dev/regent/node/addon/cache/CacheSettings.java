package dev.regent.node.addon.cache;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.settings.AddOnSettings;
import dev.regent.node.settings.Section;
import dev.regent.node.settings.WrittenSettings;
import java.util.Map;

/**
 * The block {@code regent.cache}.
 *
 * @param readRate how many bytes a standby may read per second
 */
record CacheSettings(boolean isWarming, long readRate) {
  private static final long MIN_READ_RATE = 1_000_000;

  static CacheSettings from(Section section) {
    return new CacheSettings(
        section.flag("warming"),
        section.bytes("read-rate", MIN_READ_RATE, "must be at least 1MB, such as 50MB"));
  }

  static CacheSettings of(WrittenSettings written) {
    Config configuration =
        ConfigFactory.parseMap(
            Map.of(
                "regent.cache.warming", written.value("cache.warming"),
                "regent.cache.read-rate", written.value("cache.read-rate")));
    return AddOnSettings.read(configuration, "cache", CacheSettings::from);
  }
}
