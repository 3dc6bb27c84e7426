/** The routes of the HTTP port. */
package io.tenure.generated.http;
