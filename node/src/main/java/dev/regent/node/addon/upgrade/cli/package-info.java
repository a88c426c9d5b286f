/** The command {@code regent upgrade}. */
@NullMarked
package dev.regent.node.addon.upgrade.cli;

import org.jspecify.annotations.NullMarked;
