/**
 * How a leader turns a transaction into what happens: it is judged by the keys as they are at the tip of the log, and only its effects are
 * appended. Knows no thread, clock or file; runs on the raft agent's thread, so that nothing comes between judging and appending.
 */
package io.tenure.transaction;
