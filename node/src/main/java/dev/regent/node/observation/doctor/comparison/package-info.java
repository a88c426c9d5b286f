/** Checks that compare the members' reports, one class per check. */
@NullMarked
package dev.regent.node.observation.doctor.comparison;

import org.jspecify.annotations.NullMarked;
