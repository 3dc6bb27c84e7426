/**
 * The files of the browser console. The console is a client of the HTTP API; its source is in the resources of this
 * package, and the build unpacks its libraries into {@code vendor/}.
 */
package io.tenure.api.http.console;
