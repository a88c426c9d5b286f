/**
 * The only way in which an add-on reaches a running member, and in which a member reaches an
 * add-on.
 */
@NullMarked
package dev.regent.node.api;

import org.jspecify.annotations.NullMarked;
