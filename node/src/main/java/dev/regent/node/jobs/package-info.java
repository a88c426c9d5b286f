/** Runs a member's periodic work in actors, and reports the work that fails or hangs. */
@NullMarked
package dev.regent.node.jobs;

import org.jspecify.annotations.NullMarked;
