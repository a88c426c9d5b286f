/**
 * The operations test: one cluster lives through a seeded sequence of the manual's procedures and
 * of faults. After each step, its outcomes are checked through SQL and the file system.
 */
@NullMarked
package dev.regent.docker.operations;

import org.jspecify.annotations.NullMarked;
