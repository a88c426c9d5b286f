/**
 * The tasks of {@code regent setup}, and the checks that precede them. Each task can be repeated.
 */
@NullMarked
package dev.regent.node.addon.setup.task;

import org.jspecify.annotations.NullMarked;
