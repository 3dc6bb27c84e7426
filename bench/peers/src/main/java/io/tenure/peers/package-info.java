/** Runs the systems that Tenure is compared with. The product does not depend on this package. */
package io.tenure.peers;
