/**
 * The checks behind {@code regent doctor}. They run only on request, and no decision depends on
 * them.
 */
@NullMarked
package dev.regent.node.observation.doctor;

import org.jspecify.annotations.NullMarked;
