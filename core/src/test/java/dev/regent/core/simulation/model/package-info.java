/** Models of PostgreSQL's WAL and synchronous commits, and of the kernel's fence. */
@NullMarked
package dev.regent.core.simulation.model;

import org.jspecify.annotations.NullMarked;
