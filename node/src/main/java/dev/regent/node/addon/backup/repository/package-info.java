/** Configures and runs pgBackRest, and reads its repository. */
@NullMarked
package dev.regent.node.addon.backup.repository;

import org.jspecify.annotations.NullMarked;
