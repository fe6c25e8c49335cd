package io.heddle.northbound.ovsdb;

import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.util.concurrent.Executor;

/**
 * Resources that all clients share for read-only queries and for transactions that wait.
 *
 * @param thread runs queries, which may take long, so that they do not block the I/O threads
 * @param selected rows held by answers that are not sent yet
 * @param waiting bytes of transactions whose "wait" is not met
 */
record QueryExecutor(Executor thread, MemoryBudget selected, MemoryBudget waiting) {
  QueryExecutor(Executor thread, OvsdbLimits limits) {
    this(
        thread,
        new MemoryBudget("selectedRows", limits.selectedRows()),
        new MemoryBudget("waitingBytes", limits.waitingBytes()));
  }
}
