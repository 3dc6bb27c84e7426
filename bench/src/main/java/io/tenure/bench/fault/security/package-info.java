/** Checks of a secured cluster on real processes: the move to TLS, its cost, and many clients that connect at once. */
package io.tenure.bench.fault.security;
