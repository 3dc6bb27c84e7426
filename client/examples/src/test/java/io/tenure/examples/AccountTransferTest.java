package io.tenure.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.tenure.testkit.TenureExtension;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class AccountTransferTest {
    @RegisterExtension
    static final TenureExtension TENURE = new TenureExtension(3);

    private final AccountTransfer bank = new AccountTransfer(TENURE.client());

    @Test
    void concurrentTransfersApplyExactlyOnceDespiteAFailover() throws Exception {
        bank.open("payer", 40);
        bank.open("payee", 0);
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            List<Future<Boolean>> transfers = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                transfers.add(threads.submit(() -> bank.transfer("payer", "payee", 1)));
                if (i == 25) {
                    transfers.get(0).get();
                    TENURE.cluster().killLeader();
                }
            }
            int succeeded = 0;
            for (Future<Boolean> transfer : transfers) {
                succeeded += transfer.get() ? 1 : 0;
            }

            assertEquals(40, succeeded);
            assertEquals(List.of(0L, 40L), bank.balances("payer", "payee"));
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void invalidTransfersAreRefused() {
        bank.open("grace", 10);

        assertThrows(IllegalArgumentException.class, () -> bank.transfer("grace", "nobody", 1));
        assertThrows(IllegalArgumentException.class, () -> bank.transfer("grace", "grace", -1));
        assertEquals(List.of(10L), bank.balances("grace"));
    }

    @Test
    void theProgramMovesMoney() {
        AccountTransfer.main(new String[] {TENURE.cluster().addresses()});

        assertEquals(List.of(70L, 30L), bank.balances("ada", "sam"));
    }
}
