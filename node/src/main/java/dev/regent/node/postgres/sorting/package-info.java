/** Rebuilds text indexes after a change of the operating system's collation versions. */
@NullMarked
package dev.regent.node.postgres.sorting;

import org.jspecify.annotations.NullMarked;
