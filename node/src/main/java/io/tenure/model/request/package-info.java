/** Requests on their way between stages, and their results. */
package io.tenure.model.request;
