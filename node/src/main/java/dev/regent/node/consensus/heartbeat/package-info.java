/**
 * The primary's heartbeats, which tell the witnesses that it is alive. Their acknowledgements renew
 * its lease (S10).
 */
@NullMarked
package dev.regent.node.consensus.heartbeat;

import org.jspecify.annotations.NullMarked;
