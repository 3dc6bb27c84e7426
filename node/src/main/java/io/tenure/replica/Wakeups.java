package io.tenure.replica;

import io.tenure.stage.Wakeup;

/** A wake-up for each stage of a replica. They exist before the stages, so that queues can be created first. */
final class Wakeups {
    final Wakeup raft = new Wakeup();
    final Wakeup log = new Wakeup();
    final Wakeup applier = new Wakeup();
    final Wakeup gateway = new Wakeup();
    final Wakeup dump = new Wakeup();
    final Wakeup audit = new Wakeup();
    final Wakeup snapshot = new Wakeup();
    final Wakeup scrub = new Wakeup();
    final Wakeup backup = new Wakeup();
    final Wakeup check = new Wakeup();
    final Wakeup history = new Wakeup();
}
