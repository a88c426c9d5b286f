/**
 * The interfaces through which an optional feature extends the command line and a member. They are
 * the only part of the add-ons that other packages know.
 */
@NullMarked
package dev.regent.node.api;

import org.jspecify.annotations.NullMarked;
