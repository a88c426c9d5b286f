/**
 * Sends requests between members, checks the sender of each request, and routes it to the part of
 * the node that answers it.
 */
@NullMarked
package dev.regent.node.network.messaging;

import org.jspecify.annotations.NullMarked;
