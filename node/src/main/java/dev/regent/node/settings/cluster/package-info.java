/** The settings that {@code regent config set} stores on every member. */
@NullMarked
package dev.regent.node.settings.cluster;

import org.jspecify.annotations.NullMarked;
