/** Follows the members' host names, and tests the network paths to their addresses. */
@NullMarked
package dev.regent.node.addresses;

import org.jspecify.annotations.NullMarked;
