package dev.regent.core.values;

import dev.regent.protocol.values.Epoch;

/** A promotion that has been started, identified by its epoch and the timeline that it creates. */
public record BegunPromotion(Epoch epoch, int timeline) {}
