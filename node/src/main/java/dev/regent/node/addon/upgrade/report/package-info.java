/** Runs a member's upgrade check in the background, and reports its progress and its result. */
@NullMarked
package dev.regent.node.addon.upgrade.report;

import org.jspecify.annotations.NullMarked;
