/**
 * The machine that {@code regent setup} inspects and changes: its files, programs, systemd units
 * and network.
 */
@NullMarked
package dev.regent.node.addon.setup.host;

import org.jspecify.annotations.NullMarked;
