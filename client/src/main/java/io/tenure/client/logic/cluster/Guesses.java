package io.tenure.client.logic.cluster;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What one route has tried since a leader was last found: the entrances of a tunnel, or the nodes of a balancer. */
public final class Guesses {
    /** The latest is at the end. */
    private final List<Node> entrances = new ArrayList<>(0);

    private final Set<Integer> leftMembers = new HashSet<>();
    private int futileRedials;

    /** Returns -1 for an entrance that has not been tried, and the highest number for the latest. */
    public int placeOf(Node entrance) {
        return entrances.indexOf(entrance);
    }

    public void onTried(Node entrance) {
        entrances.remove(entrance);
        entrances.add(entrance);
    }

    /** How often in a row a balancer was dialed again, and has led to no other member. */
    public int futileRedials() {
        return futileRedials;
    }

    public void onLeft(int member) {
        futileRedials++;
        leftMembers.add(member);
    }

    void onReached(int member) {
        futileRedials = leftMembers.contains(member) ? futileRedials : 0;
    }

    /** A tunnel that was no longer needed gives all entrances a new turn. */
    public void onReleased() {
        entrances.clear();
    }

    /** Keeps only the entrance in use, if there is one, because it is the first suspect if the tunnel fails. */
    void reset(Node inUse) {
        entrances.removeIf(entrance -> entrance != inUse);
        leftMembers.clear();
        futileRedials = 0;
    }
}
