/**
 * Membership changes on real processes under load: resizing, crashes at each step of a change, and upgrades from the
 * previous version.
 */
package io.tenure.bench.fault.members;
