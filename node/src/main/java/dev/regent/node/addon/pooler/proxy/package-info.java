/** The TCP proxy, which forwards whole sessions to the primary or to a standby. */
@NullMarked
package dev.regent.node.addon.pooler.proxy;

import org.jspecify.annotations.NullMarked;
