/** Tests of what the actors run on. */
@NullMarked
package dev.regent.node.transport;

import org.jspecify.annotations.NullMarked;
