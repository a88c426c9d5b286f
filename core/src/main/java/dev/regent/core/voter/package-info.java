/** Decides how a witness answers, and what it must have stored before it does (S2). */
@NullMarked
package dev.regent.core.voter;

import org.jspecify.annotations.NullMarked;
