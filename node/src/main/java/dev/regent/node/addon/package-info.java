/** Optional features. The member knows them only through {@code api}. */
@NullMarked
package dev.regent.node.addon;

import org.jspecify.annotations.NullMarked;
