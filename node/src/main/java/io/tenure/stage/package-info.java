/** Single-threaded stages, the bounded queues between them, and how they are woken. */
package io.tenure.stage;
