package dev.regent.writer.report;

import java.util.List;

/**
 * The outages of a run. An outage, or {@link Gap}, is the time between two consecutive acknowledged
 * writes, or between two consecutive successful reads.
 *
 * @param longest the longest gap; its length is zero if no gap was measured
 * @param notable the number of gaps longer than {@link Gaps#NOTABLE}
 * @param listed up to ten of the longest notable gaps, longest first
 */
public record Outages(Gap longest, long notable, List<Gap> listed) {}
