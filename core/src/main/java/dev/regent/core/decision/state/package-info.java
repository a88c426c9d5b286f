/**
 * The inputs and outputs of the failover decision: a member's knowledge and phase, the events that
 * it receives, and the effects that it requests. The policies are in {@code decision}.
 */
@NullMarked
package dev.regent.core.decision.state;

import org.jspecify.annotations.NullMarked;
