/** Completes an upgrade or a rollback while clients are served, and reports what remains to do. */
@NullMarked
package dev.regent.node.addon.upgrade.after;

import org.jspecify.annotations.NullMarked;
