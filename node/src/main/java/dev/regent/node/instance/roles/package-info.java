/** Creates the image's user, and checks and repairs the roles of the running server. */
@NullMarked
package dev.regent.node.instance.roles;

import org.jspecify.annotations.NullMarked;
