/**
 * The members of a cluster and changes to them, for {@code TenureClient.members} and
 * {@code TenureClient.changeMembers}.
 */
package io.tenure.client.members;
