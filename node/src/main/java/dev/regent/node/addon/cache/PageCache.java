package dev.regent.node.addon.cache;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;

/** The kernel's cache of file contents. */
@FunctionalInterface
interface PageCache {
  /** Returns which of the file's first blocks are cached; none if it cannot be opened. */
  BitSet cached(Path file, int blocks) throws IOException;
}
