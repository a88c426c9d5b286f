/** The actors that run the module {@code core}: the coordinator, the witness and the heartbeat. */
@NullMarked
package dev.regent.node.consensus;

import org.jspecify.annotations.NullMarked;
