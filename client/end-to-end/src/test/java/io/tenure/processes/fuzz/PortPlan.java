package io.tenure.processes.fuzz;

/**
 * The size and the seed of a fuzzing run.
 *
 * @param frames the number of frames for all client ports together, and also for all peer ports
 * @param warmUpFrames the number of such frames before the baseline of the resource usage is measured
 */
public record PortPlan(long frames, long warmUpFrames, long seed) {}
