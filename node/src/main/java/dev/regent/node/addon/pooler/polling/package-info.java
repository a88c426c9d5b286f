/**
 * Both sides of the HTTP requests with which the pooler and the proxy poll the members. The
 * responses say which member accepts clients, and the requests carry the pooler's state for the
 * doctor.
 */
@NullMarked
package dev.regent.node.addon.pooler.polling;

import org.jspecify.annotations.NullMarked;
