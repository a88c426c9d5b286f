@NullMarked
package dev.regent.node.addon.fleet;

import org.jspecify.annotations.NullMarked;
