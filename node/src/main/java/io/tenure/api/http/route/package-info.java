/** The routes of the HTTP API, and who may call them. */
package io.tenure.api.http.route;
