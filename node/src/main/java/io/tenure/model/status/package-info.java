/** What a node publishes about itself, for its status and metrics. */
package io.tenure.model.status;
