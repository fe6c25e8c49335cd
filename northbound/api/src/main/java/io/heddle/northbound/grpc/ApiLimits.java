package io.heddle.northbound.grpc;

import io.heddle.model.store.Store;
import java.time.Duration;

/**
 * Limits for all clients of one server, so that no client can make it hold an unbounded amount of
 * anything. {@link io.heddle.model.schema.ModelLimits} limits the size of a transaction.
 *
 * @param messageBytes size of one request; larger ones are refused with RESOURCE_EXHAUSTED
 * @param metadataBytes size of the headers of one request
 * @param errorBytes size of the details of one error. They are sent in HTTP/2 trailers, of which
 *     most clients accept 8 KiB
 * @param defaultPageSize rows per page if the request does not specify it
 * @param pageSize maximum rows per page
 * @param pageBytes a page ends when its rows exceed this size
 * @param heldLists lists kept for requests for further pages; the least recently used one is
 *     dropped
 * @param heldListAge time after which an unused list is dropped
 * @param watchers simultaneous watches
 * @param watcherLag revisions that a watcher may be behind before its watch is ended
 * @param silentRevisions a watcher gets an event at least every so many revisions, even if nothing
 *     that it watches changes
 * @param eventBytes an event ends when its changes exceed this size
 * @param waiters simultaneous WaitFor calls
 * @param longestWait maximum duration of a WaitFor call, whatever the client's deadline
 * @param commits simultaneous Commit calls
 * @param connections open connections; further ones are closed when they are accepted
 * @param callsPerConnection simultaneous HTTP/2 streams of one connection
 * @param calls simultaneous calls of all connections
 * @param incomingBytes size of all requests that are being received or answered
 * @param windowBytes HTTP/2 flow-control window: bytes that a client may send before the server
 *     reads them
 * @param requestTime time in which a request must be complete after its headers, and each further
 *     message of a stream after the previous one
 * @param restores simultaneous Restore calls
 * @param restoreBytes size of a backup that is being restored, compressed as in the log
 * @param restoreTime time in which a backup must arrive after its first piece
 * @param backups simultaneous Backup calls, each of which keeps all rows in memory until its client
 *     has them
 * @param handshakeTime time in which a new connection must complete the HTTP/2 handshake
 * @param keepAlive idle time after which the server sends a keepalive ping
 * @param keepAliveTimeout time in which the client must reply to it; otherwise the connection is
 *     closed
 * @param clientKeepAlive minimum interval between keepalive pings of a client
 * @param idle time after which a connection without calls is closed
 */
public record ApiLimits(
    int messageBytes,
    int metadataBytes,
    int errorBytes,
    int defaultPageSize,
    int pageSize,
    int pageBytes,
    int heldLists,
    Duration heldListAge,
    int watchers,
    int watcherLag,
    int silentRevisions,
    int eventBytes,
    int waiters,
    Duration longestWait,
    int commits,
    int connections,
    int callsPerConnection,
    int calls,
    long incomingBytes,
    int windowBytes,
    Duration requestTime,
    int restores,
    int restoreBytes,
    Duration restoreTime,
    int backups,
    Duration handshakeTime,
    Duration keepAlive,
    Duration keepAliveTimeout,
    Duration clientKeepAlive,
    Duration idle) {

  public static final ApiLimits DEFAULT =
      new ApiLimits(
          4 << 20,
          8 << 10,
          4 << 10,
          100,
          1_000,
          1 << 20,
          64,
          Duration.ofMinutes(5),
          256,
          5_000,
          100,
          1 << 20,
          1_000,
          Duration.ofMinutes(10),
          256,
          512,
          100,
          4_096,
          64 << 20,
          256 << 10,
          Duration.ofSeconds(30),
          1,
          Store.RESTORATION_BYTES,
          Duration.ofMinutes(10),
          2,
          Duration.ofSeconds(10),
          Duration.ofSeconds(60),
          Duration.ofSeconds(20),
          Duration.ofSeconds(10),
          Duration.ofMinutes(30));
}
