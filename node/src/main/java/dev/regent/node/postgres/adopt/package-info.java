/** Adopts existing databases, either as the first primary of a cluster or as a standby. */
@NullMarked
package dev.regent.node.postgres.adopt;

import org.jspecify.annotations.NullMarked;
