package dev.regent.node.addon.fleet.clusters;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigObject;
import java.io.File;
import java.net.URL;

/**
 * Ignores {@code include} directives, so that an untrusted configuration cannot read local files.
 */
final class NoIncluder
    implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {
  private static final ConfigObject NOTHING = ConfigFactory.empty().root();

  @Override
  public ConfigIncluder withFallback(ConfigIncluder fallback) {
    return this;
  }

  @Override
  public ConfigObject include(ConfigIncludeContext context, String what) {
    return NOTHING;
  }

  @Override
  public ConfigObject includeFile(ConfigIncludeContext context, File what) {
    return NOTHING;
  }

  @Override
  public ConfigObject includeURL(ConfigIncludeContext context, URL what) {
    return NOTHING;
  }

  @Override
  public ConfigObject includeResources(ConfigIncludeContext context, String what) {
    return NOTHING;
  }
}
