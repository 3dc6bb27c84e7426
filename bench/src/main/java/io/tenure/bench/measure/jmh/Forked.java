package io.tenure.bench.measure.jmh;

import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Warmup;

/**
 * The default iterations and JVM options of all benchmarks. The module options repeat the jar's manifest, which does
 * not apply to the JVMs that JMH forks.
 */
@Fork(
        value = 1,
        jvmArgsPrepend = {
            "-XX:+UseSerialGC",
            "-Xms1g",
            "-Xmx1g",
            "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
            "--enable-native-access=ALL-UNNAMED"
        })
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
abstract class Forked {}
