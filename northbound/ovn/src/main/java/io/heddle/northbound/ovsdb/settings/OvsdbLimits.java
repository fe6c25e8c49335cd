package io.heddle.northbound.ovsdb.settings;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;

/**
 * Limits for clients, so that no client can make the server hold an unbounded amount of anything. A
 * connection that exceeds a limit is closed, unless stated otherwise, and the log names the limit.
 *
 * @param connections open connections; further ones are closed when they are accepted. Neutron's
 *     agents open three per host
 * @param requestBytes size of one request
 * @param incomingBytes size of all incomplete requests together; the connection that holds most of
 *     them is closed
 * @param requestTime time from the first to the last byte of a request
 * @param jsonDepth nesting depth of arrays and objects
 * @param jsonValues values in one request
 * @param pendingRequests unanswered requests of one connection; further ones are not read until one
 *     is answered
 * @param waits transactions of one connection with an unmet "wait"; further ones are refused
 * @param waitingBytes size of all such transactions of all clients; further ones are refused
 * @param selectedRows rows that one read-only transaction may select, and that all unsent answers
 *     together may hold; transactions beyond it are refused
 * @param monitors monitors of one connection; further ones are refused
 * @param conditions clauses of one monitor; more are refused
 * @param comparisons clauses of one monitor other than {@code ==} with a single value, each of
 *     which is compared with every row; more are refused
 * @param locks locks that one connection holds or waits for; further ones are refused
 * @param outgoingBytes unsent bytes of one connection, beyond which no further messages are built
 *     for it
 * @param answerTime time in which a client must take an answer, because the answer may keep old
 *     rows in memory
 * @param commits commits remembered for clients that have not read them yet; a client that is
 *     further behind gets all changes as one update
 * @param oldRows rows changed since the revision that a client is still receiving; their old
 *     contents are kept in memory for it
 * @param sharedBytes size of the updates kept for other clients with equal monitors
 * @param contentsBytes size of the initial contents kept for other clients with equal monitors
 * @param probe idle time after which a client gets an echo request; after the same time without a
 *     reply the connection is closed
 */
@RecordBuilder
public record OvsdbLimits(
    int connections,
    int requestBytes,
    long incomingBytes,
    Duration requestTime,
    int jsonDepth,
    int jsonValues,
    int pendingRequests,
    int waits,
    long waitingBytes,
    long selectedRows,
    int monitors,
    int conditions,
    int comparisons,
    int locks,
    int outgoingBytes,
    Duration answerTime,
    int commits,
    int oldRows,
    int sharedBytes,
    int contentsBytes,
    Duration probe)
    implements OvsdbLimitsBuilder.With {

  public static final OvsdbLimits DEFAULT =
      new OvsdbLimits(
          4_096,
          32 << 20,
          64 << 20,
          Duration.ofSeconds(60),
          100,
          2_000_000,
          64,
          256,
          64 << 20,
          2_000_000,
          64,
          10_000,
          200,
          64,
          256 << 10,
          Duration.ofMinutes(10),
          2_000,
          500_000,
          64 << 20,
          64 << 20,
          Duration.ofSeconds(OvsdbServerSettings.DEFAULT_PROBE));
}
