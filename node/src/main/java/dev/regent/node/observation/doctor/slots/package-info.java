/** The doctor's checks of replication slots and their consumers. */
@NullMarked
package dev.regent.node.observation.doctor.slots;

import org.jspecify.annotations.NullMarked;
