package dev.regent.node.runtime;

import java.io.IOException;
import java.io.InputStream;

/**
 * Consumes a program's output on a separate thread. It must limit what it keeps, for example with
 * {@code BoundedText} or {@code Lines}.
 */
@FunctionalInterface
public interface Output {
  void read(InputStream stream) throws IOException;
}
