/**
 * The actor that holds the member's state. It passes each event to the failover policy and
 * dispatches the resulting effects.
 */
@NullMarked
package dev.regent.node.consensus.coordinator;

import org.jspecify.annotations.NullMarked;
