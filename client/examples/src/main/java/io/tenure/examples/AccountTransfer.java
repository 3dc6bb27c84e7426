package io.tenure.examples;

import io.tenure.client.Condition;
import io.tenure.client.NotDoneException;
import io.tenure.client.OutcomeUnknownException;
import io.tenure.client.Step;
import io.tenure.client.TenureClient;
import io.tenure.client.Transaction;
import io.tenure.client.Versioned;
import io.tenure.client.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Moves money between accounts. No account is overdrawn and no transfer is applied twice, even with concurrent clients
 * and failovers.
 */
public final class AccountTransfer {
    private static final String PREFIX = "examples/accounts/";

    private final TenureClient client;

    public AccountTransfer(TenureClient client) {
        this.client = client;
    }

    /** Creates an account, unless it exists. */
    public void open(String account, long cents) {
        String key = PREFIX + account;
        execute(Transaction.when(Condition.absent(key)).then(Step.set(key, Long.toString(cents))));
    }

    /** Returns the balances in cents, all as of the same moment. */
    public List<Long> balances(String... accounts) {
        List<Versioned> values =
                client.getAll(Stream.of(accounts).map(PREFIX::concat).toList());
        List<Long> balances = new ArrayList<>();
        for (int i = 0; i < accounts.length; i++) {
            if (!values.get(i).isPresent()) {
                throw new IllegalArgumentException("there is no account " + accounts[i]);
            }
            balances.add(Long.parseLong(values.get(i).value().orElseThrow()));
        }
        return balances;
    }

    /**
     * Moves the amount, or returns false if the payer has too little money.
     *
     * @throws NotDoneException if the cluster is unavailable, and no money was moved
     * @throws OutcomeUnknownException if the money may have been moved. Pass its request ID to {@link TenureClient#ask}
     *     later.
     */
    public boolean transfer(String from, String to, long cents) {
        if (cents <= 0) {
            throw new IllegalArgumentException("the amount must be positive, not " + cents);
        }
        while (true) {
            long balance = balances(from, to).get(0);
            if (balance < cents) {
                return false;
            }
            Condition unchanged = Condition.hasValue(PREFIX + from, Long.toString(balance));
            Transaction transfer = Transaction.when(unchanged, Condition.present(PREFIX + to))
                    .then(Step.add(PREFIX + from, -cents), Step.add(PREFIX + to, cents));
            if (execute(transfer).held()) {
                return true;
            }
            // Another client changed the balance after it was read, so read it again.
        }
    }

    private WriteResult execute(Transaction transaction) {
        try {
            return client.execute(transaction);
        } catch (OutcomeUnknownException e) {
            // A second execute could move the money twice. A retry with the request ID applies it at most once.
            return client.ask(e.requestId().orElseThrow());
        }
    }

    /** Moves 30 cents from Ada to Sam, and prints their balances. */
    public static void main(String[] arguments) {
        String addresses = arguments.length > 0 ? arguments[0] : "127.0.0.1:7200,127.0.0.1:7201,127.0.0.1:7202";
        try (TenureClient client = TenureClient.connect(addresses)) {
            AccountTransfer bank = new AccountTransfer(client);
            bank.open("ada", 100);
            bank.open("sam", 0);
            System.out.println(bank.transfer("ada", "sam", 30) ? "Transferred." : "Ada has too little money.");
            System.out.println("Ada and Sam have " + bank.balances("ada", "sam") + " cents.");
        }
    }
}
