/** Automatic transfer of leadership to the member that serves the clients best. */
package io.tenure.replica.placement;
