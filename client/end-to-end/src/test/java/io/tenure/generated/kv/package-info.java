/** The adapter of the command {@code kv}, which runs in this JVM. */
package io.tenure.generated.kv;
