/** Measures a backup under load, and its restore. */
package io.tenure.bench.measure.backup;
