package dev.regent.node.runtime;

import java.net.URI;
import java.nio.file.Path;

/**
 * Locates the JAR or the directory of the node's classes. A class's code source cannot be used:
 * with a class data archive it names the JAR from which the archive was made, or nothing.
 */
public final class OwnCode {
  private static final String CLASS_FILE = OwnCode.class.getName().replace('.', '/') + ".class";

  private OwnCode() {}

  /** The URI of a resource at the top level. */
  public static URI resource(String name) {
    return URI.create(
        String.valueOf(OwnCode.class.getResource("/" + CLASS_FILE)).replace(CLASS_FILE, name));
  }

  /** The class path entry. */
  public static Path path() {
    return Path.of(URI.create(resource("").toString().replaceAll("^jar:|!/$", "")));
  }
}
