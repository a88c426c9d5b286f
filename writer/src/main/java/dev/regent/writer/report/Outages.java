package dev.regent.writer.report;

import java.util.List;

/**
 * The gaps of a run.
 *
 * @param longest the longest gap; of length zero if there were fewer than two acknowledgements
 * @param notable the number of gaps longer than {@link Gaps#NOTABLE}
 * @param listed the longest of those gaps, longest first
 */
public record Outages(Gap longest, long notable, List<Gap> listed) {}
