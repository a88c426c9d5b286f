/** Reports what the cluster does. No decision depends on these packages. */
@NullMarked
package dev.regent.node.observation;

import org.jspecify.annotations.NullMarked;
