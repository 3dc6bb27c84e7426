/** The calls of the Java SDK. */
package io.tenure.generated.sdk;
