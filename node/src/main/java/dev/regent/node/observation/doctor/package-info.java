/**
 * The checks behind {@code regent doctor}. Most run only on request; the wiring also runs a few
 * periodically for the status. No decision depends on them.
 */
@NullMarked
package dev.regent.node.observation.doctor;

import org.jspecify.annotations.NullMarked;
