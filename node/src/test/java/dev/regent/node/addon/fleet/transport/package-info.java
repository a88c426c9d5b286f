/** Tests of what the actors run on. */
@NullMarked
package dev.regent.node.addon.fleet.transport;

import org.jspecify.annotations.NullMarked;
