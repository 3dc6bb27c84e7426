package io.tenure.bench.measure.compare;

/** One thing that a comparison measures. */
sealed interface Row {
    /** The name for {@code --rows}. */
    String name();

    Setup setup();

    /**
     * A closed loop, whose figures are its rate, its latency and its CPU time.
     *
     * @param connections the number of gRPC connections, which the callers use in turn
     */
    record Load(String name, String title, Setup setup, int callers, int connections, Preparation preparation)
            implements Row {}

    /** Anything else, such as a failover. Each turn runs its steps once. */
    record Procedure(String name, Setup setup, int turnsMax, Steps steps) implements Row {}

    interface Preparation {
        /** Creates the data that a load needs. It is not timed, and runs several times on one cluster. */
        Traffic prepare(Clients clients) throws Exception;
    }

    interface Steps {
        /** Throws if a response is wrong. */
        void run(Servers servers, Figures figures) throws Exception;
    }

    interface Figures {
        void add(String title, Quantity quantity, double value);
    }
}
