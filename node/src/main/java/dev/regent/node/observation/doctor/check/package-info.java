/** Checks that a member runs on itself, one class per check. */
@NullMarked
package dev.regent.node.observation.doctor.check;

import org.jspecify.annotations.NullMarked;
