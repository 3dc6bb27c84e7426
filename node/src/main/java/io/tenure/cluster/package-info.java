/** Who the members are, and how stages send them messages. It also has the messages that bypass the Raft core. */
package io.tenure.cluster;
