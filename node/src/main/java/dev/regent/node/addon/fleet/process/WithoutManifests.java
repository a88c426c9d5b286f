package dev.regent.node.addon.fleet.process;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.jar.JarFile;

/**
 * A class loader that hides all JAR manifests, so that actor systems start faster. Each actor
 * system would otherwise spend most of its startup time reading the manifests to check that Pekko's
 * modules have the same version. The build already guarantees that.
 */
public final class WithoutManifests extends ClassLoader {
  private WithoutManifests(ClassLoader parent) {
    super(parent);
  }

  /**
   * Installs the loader for this thread and the threads that it starts. Call this only once per
   * process, because the Config library parses its defaults again whenever the class loader
   * changes.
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
