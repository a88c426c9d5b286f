/** Communication between members. */
@NullMarked
package dev.regent.node.network;

import org.jspecify.annotations.NullMarked;
