/** Recognizes typing mistakes, units, quotes and variables in the text of a setting. */
@NullMarked
package dev.regent.node.settings.syntax;

import org.jspecify.annotations.NullMarked;
