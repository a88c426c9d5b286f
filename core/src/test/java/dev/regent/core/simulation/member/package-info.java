/** One node of the simulated cluster: the real decision and voter, and modelled actuators. */
@NullMarked
package dev.regent.core.simulation.member;

import org.jspecify.annotations.NullMarked;
