package dev.regent.writer.report;

import java.time.Duration;
import java.time.Instant;

/** A period in which no writer had a row acknowledged: a write outage as clients see it. */
public record Gap(Instant beganAt, Duration length) {}
