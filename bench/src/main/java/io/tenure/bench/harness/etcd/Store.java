package io.tenure.bench.harness.etcd;

/** A system that serves etcd's API. */
public enum Store {
    TENURE("Tenure"),
    ETCD("etcd");

    private final String title;

    Store(String title) {
        this.title = title;
    }

    @Override
    public String toString() {
        return title;
    }
}
