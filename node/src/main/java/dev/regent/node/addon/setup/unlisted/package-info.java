/**
 * Takes over a PostgreSQL server that Debian's tools do not list, such as one from the PGDG RPMs or
 * a source build, and hands it back.
 */
@NullMarked
package dev.regent.node.addon.setup.unlisted;

import org.jspecify.annotations.NullMarked;
