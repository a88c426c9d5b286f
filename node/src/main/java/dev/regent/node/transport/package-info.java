/**
 * Carries the messages of actor systems that share a process with those of many other clusters.
 * Members cannot tell it from Pekko's own transport, which they use themselves.
 */
@NullMarked
package dev.regent.node.transport;

import org.jspecify.annotations.NullMarked;
