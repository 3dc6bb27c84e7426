/** The load generator that measurements and fault tests share. */
package io.tenure.bench.harness.load;
