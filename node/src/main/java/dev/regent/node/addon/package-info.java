/** Optional features. The member knows them only through {@code addon.api}. */
@NullMarked
package dev.regent.node.addon;

import org.jspecify.annotations.NullMarked;
