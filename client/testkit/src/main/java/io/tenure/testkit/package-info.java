/**
 * Runs real Tenure nodes for the tests of an application. Use {@link io.tenure.testkit.TenureExtension} with JUnit 5,
 * and {@link io.tenure.testkit.TenureCluster} anywhere else.
 */
package io.tenure.testkit;
