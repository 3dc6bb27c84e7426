/**
 * The JMH microbenchmarks of {@code benchmarks.jar}. They measure a whole commit, each of its stages, lease reads,
 * codecs and recovery. Those that fsync write to the directory given by {@code -p folder=DIR}.
 */
package io.tenure.bench.measure.jmh;
