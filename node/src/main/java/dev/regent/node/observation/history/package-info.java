/** This member's history: a size-limited log of changes on disk, which clients can follow. */
@NullMarked
package dev.regent.node.observation.history;

import org.jspecify.annotations.NullMarked;
