package dev.regent.node.instance.api;

/**
 * A setting whose new value the running server does not use.
 *
 * @param value the value that is currently in force
 * @param restart true if the new value takes effect after a restart; false if it cannot take effect
 *     at all
 */
public record PendingSetting(String name, String value, boolean restart) {}
