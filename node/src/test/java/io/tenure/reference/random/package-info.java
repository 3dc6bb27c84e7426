/** Draws arguments and transactions. It looks at the model, so that boundaries are common. */
package io.tenure.reference.random;
