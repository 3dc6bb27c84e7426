/**
 * The Redis port: its connections, and the pipeline that runs their commands in order. Commands that arrive together
 * become one transaction.
 */
package io.tenure.api.redis;
