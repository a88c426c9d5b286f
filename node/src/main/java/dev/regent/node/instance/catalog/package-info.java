/** Finds problems in the running database, such as data that a failover may lose. */
@NullMarked
package dev.regent.node.instance.catalog;

import org.jspecify.annotations.NullMarked;
