/** Applies changed settings to a running member, and describes and tests them. */
@NullMarked
package dev.regent.node.reload;

import org.jspecify.annotations.NullMarked;
