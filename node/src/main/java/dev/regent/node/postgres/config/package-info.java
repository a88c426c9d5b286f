/**
 * Generates the server's configuration files, including the settings that an adopted database
 * keeps, and reads the roles' passwords.
 */
@NullMarked
package dev.regent.node.postgres.config;

import org.jspecify.annotations.NullMarked;
