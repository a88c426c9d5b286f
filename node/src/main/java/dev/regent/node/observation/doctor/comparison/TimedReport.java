package dev.regent.node.observation.doctor.comparison;

import dev.regent.node.observation.doctor.Report;

/**
 * A member's report, with the times of request and response on the requester's clock.
 *
 * @param askedMillis when the request was sent, in milliseconds since 1970
 * @param cameMillis when the response arrived, in milliseconds since 1970
 */
public record TimedReport(Report report, long askedMillis, long cameMillis) {}
