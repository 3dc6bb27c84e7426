/** Measures what open consoles cost a cluster. */
package io.tenure.bench.measure.console;
