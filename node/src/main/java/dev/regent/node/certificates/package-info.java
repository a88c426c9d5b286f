/**
 * Creates the cluster's certificate authority and its members' certificates. Only the command line
 * tool creates certificates; nodes just read them.
 */
@NullMarked
package dev.regent.node.certificates;

import org.jspecify.annotations.NullMarked;
