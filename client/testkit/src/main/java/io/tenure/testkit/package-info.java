/**
 * Runs real Tenure nodes for the tests of an application. Use {@link io.tenure.testkit.TenureExtension} with JUnit
 * Jupiter, and {@link io.tenure.testkit.TenureCluster} anywhere else.
 */
package io.tenure.testkit;
