/** Changes cluster settings on all members, and sends them to members that missed a change. */
@NullMarked
package dev.regent.node.network.settings;

import org.jspecify.annotations.NullMarked;
