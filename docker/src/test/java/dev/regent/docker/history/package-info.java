/**
 * The transactional check: clients append to lists and read them, and a checker looks for anomalies
 * in their history. The method is from Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies
 * from Experimental Observations" (VLDB 2020).
 */
@NullMarked
package dev.regent.docker.history;

import org.jspecify.annotations.NullMarked;
