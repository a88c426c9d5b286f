/** Adopts existing databases, either as the first primary of a cluster or as a standby. */
@NullMarked
package dev.regent.node.instance.adopt;

import org.jspecify.annotations.NullMarked;
