package io.tenure.security;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An audit trail in memory. */
public final class RecordedAudit implements Audit {
    public final List<String> lines = new CopyOnWriteArrayList<>();
    public final List<String> refusedAddresses = new CopyOnWriteArrayList<>();

    @Override
    public void refused(Caller caller, String action, String reason) {
        refusedAddresses.add(caller.address());
        lines.add("refused " + caller.identity() + " " + action + ": " + reason);
    }

    @Override
    public void allowed(Caller caller, String action) {
        lines.add("allowed " + caller.identity() + " " + action);
    }
}
