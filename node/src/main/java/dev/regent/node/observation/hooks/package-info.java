/** Reports events to the operator's hooks (shell commands and URLs) and to systemd. */
@NullMarked
package dev.regent.node.observation.hooks;

import org.jspecify.annotations.NullMarked;
