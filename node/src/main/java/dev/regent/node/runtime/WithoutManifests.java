package dev.regent.node.runtime;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.jar.JarFile;

/**
 * Hides the manifests of all jars. Each actor system reads them to compare the versions of Pekko's
 * parts, which the build has pinned. That is most of the time that it needs to start.
 */
public final class WithoutManifests extends ClassLoader {
  private WithoutManifests(ClassLoader parent) {
    super(parent);
  }

  /**
   * From now on for this thread and those that it starts. It must be one for the whole process: the
   * configuration's defaults are read anew whenever another class loader asks for them.
   */
  public static void install() {
    Thread thread = Thread.currentThread();
    thread.setContextClassLoader(new WithoutManifests(thread.getContextClassLoader()));
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    return name.equals(JarFile.MANIFEST_NAME)
        ? Collections.emptyEnumeration()
        : super.getResources(name);
  }
}
