/**
 * Major version upgrades of PostgreSQL. The steps that the members must agree on are in {@code
 * UpgradePolicy}; everything else is here.
 */
@NullMarked
package dev.regent.node.addon.upgrade;

import org.jspecify.annotations.NullMarked;
