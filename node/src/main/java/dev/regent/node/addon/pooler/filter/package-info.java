/**
 * The statement filter: a process between PgBouncer and PostgreSQL that rejects statements which
 * need a whole session. It uses only JDK classes, because it keeps running while a package upgrade
 * replaces Regent's libraries.
 */
@NullMarked
package dev.regent.node.addon.pooler.filter;

import org.jspecify.annotations.NullMarked;
