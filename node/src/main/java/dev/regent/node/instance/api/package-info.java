/** The interfaces through which the rest of the node uses its PostgreSQL server. */
@NullMarked
package dev.regent.node.instance.api;

import org.jspecify.annotations.NullMarked;
