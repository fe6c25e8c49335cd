package io.heddle.northbound.grpc;

import com.google.rpc.Code;
import io.grpc.StatusRuntimeException;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.api.ListRequest;
import io.heddle.v1.api.ListResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * Lists rows in pages. A list with more than one page is kept in memory, so that all pages show the
 * same revision. The page token contains the revision and the position.
 */
final class ListRequests {
  private record Key(long revision, ListRequest query) {}

  private record Held(List<Row> rows, Instant used) {}

  /** The content of a page token. */
  private record Token(long revision, int offset, long query) {
    String text() {
      var plain = revision + "." + offset + "." + query;
      return Base64.getUrlEncoder()
          .withoutPadding()
          .encodeToString(plain.getBytes(StandardCharsets.US_ASCII));
    }

    static Optional<Token> parse(String text) {
      try {
        var plain = new String(Base64.getUrlDecoder().decode(text), StandardCharsets.US_ASCII);
        var parts = plain.split("\\.", -1);
        return parts.length == 3
            ? Optional.of(
                new Token(
                    Long.parseLong(parts[0]), Integer.parseInt(parts[1]), Long.parseLong(parts[2])))
            : Optional.empty();
      } catch (IllegalArgumentException e) {
        return Optional.empty();
      }
    }
  }

  private final Store store;
  private final ApiLimits limits;
  private final GrpcErrors refusals;
  private final InstantSource clock;
  private final Map<Key, Held> held = new LinkedHashMap<>(16, 0.75f, true);

  ListRequests(Store store, ApiLimits limits, GrpcErrors refusals, InstantSource clock) {
    this.store = store;
    this.limits = limits;
    this.refusals = refusals;
    this.clock = clock;
  }

  /** The first page of a list at the snapshot's revision. */
  ListResponse first(Snapshot snapshot, ListRequest request) {
    int size = pageSize(request.getPageSize(), limits, refusals);
    var query = query(request);
    var selection = RowFilter.of(query, refusals);
    return page(new Key(snapshot.revision(), query), selection.of(snapshot), 0, size);
  }

  private static ListRequest query(ListRequest request) {
    return request.toBuilder().clearPageSize().clearPageToken().clearStaleOk().build();
  }

  /** The page that the request's token refers to. */
  ListResponse page(ListRequest request) {
    int size = pageSize(request.getPageSize(), limits, refusals);
    var query = query(request);
    var selection = RowFilter.of(query, refusals);
    var token =
        Token.parse(request.getPageToken())
            .filter(t -> t.offset() >= 0)
            .orElseThrow(() -> refusals.invalid("page_token", "was not issued by this server"));
    if (token.query() != checksum(query)) {
      throw refusals.invalid("page_token", "belongs to a list with other filters");
    }
    var key = new Key(token.revision(), query);
    return page(key, rows(key, selection), token.offset(), size);
  }

  /** The requested page size, or the default. */
  static int pageSize(int asked, ApiLimits limits, GrpcErrors refusals) {
    if (Integer.compareUnsigned(asked, limits.pageSize()) > 0) {
      throw refusals.invalid("page_size", "may be at most " + limits.pageSize());
    }
    return asked == 0 ? Math.min(limits.defaultPageSize(), limits.pageSize()) : asked;
  }

  /** Checks the field "limit" of a request without pages, in which 0 means the default. */
  static int limit(int asked, ApiLimits limits, GrpcErrors refusals) {
    int limit = asked == 0 ? limits.defaultPageSize() : asked;
    if (limit < 0 || limit > limits.pageSize()) {
      throw refusals.invalid("limit", "exceeds the limit page_size of " + limits.pageSize());
    }
    return limit;
  }

  private ListResponse page(Key key, List<Row> rows, int offset, int size) {
    var response = ListResponse.newBuilder().setRevision(key.revision());
    int bytes = 0;
    int next = Math.min(offset, rows.size());
    while (next < rows.size() && next - offset < size && bytes < limits.pageBytes()) {
      var row = RowMessages.of(rows.get(next));
      bytes += row.getSerializedSize();
      response.addRows(row);
      next++;
    }
    if (next < rows.size()) {
      hold(key, rows);
      response.setNextPageToken(new Token(key.revision(), next, checksum(key.query())).text());
    }
    return response.build();
  }

  private void hold(Key key, List<Row> rows) {
    synchronized (held) {
      held.put(key, new Held(rows, clock.instant()));
      var oldest = held.keySet().iterator();
      while (held.size() > limits.heldLists() && oldest.hasNext()) {
        oldest.next();
        oldest.remove();
      }
    }
  }

  private List<Row> rows(Key key, RowFilter selection) {
    expire();
    synchronized (held) {
      var list = held.get(key);
      if (list != null) {
        return list.rows();
      }
    }
    var snapshot = store.snapshot();
    if (snapshot.revision() != key.revision()) {
      throw expired(key.revision());
    }
    return selection.of(snapshot);
  }

  private static StatusRuntimeException expired(long revision) {
    return GrpcErrors.withInfo(
        Code.ABORTED,
        "the list at revision " + revision + " has expired: list again without page_token",
        "PAGE_TOKEN_EXPIRED",
        Map.of("revision", Long.toString(revision)));
  }

  /** Drops lists that were not used recently. */
  void expire() {
    var eldest = clock.instant().minus(limits.heldListAge());
    synchronized (held) {
      held.values().removeIf(list -> list.used().isBefore(eldest));
    }
  }

  private static long checksum(ListRequest query) {
    var crc = new CRC32C();
    crc.update(query.toByteArray());
    return crc.getValue();
  }
}
