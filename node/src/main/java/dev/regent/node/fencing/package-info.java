/**
 * The fence, which blocks client access when the lease expires, even if this process hangs or dies.
 */
@NullMarked
package dev.regent.node.fencing;

import org.jspecify.annotations.NullMarked;
