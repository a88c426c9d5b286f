/** The roles that Regent needs in a database, with their privileges and passwords. */
@NullMarked
package dev.regent.node.postgres.roles;

import org.jspecify.annotations.NullMarked;
