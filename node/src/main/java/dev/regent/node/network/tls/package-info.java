/**
 * Authentication between members by mutual TLS 1.3, with certificates from the cluster's own
 * certificate authority.
 */
@NullMarked
package dev.regent.node.network.tls;

import org.jspecify.annotations.NullMarked;
