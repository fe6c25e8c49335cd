package io.heddle.model.allocation;

import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.model.schema.Schema;
import io.heddle.v1.Allocation;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Handles numbers that rows request in their options, like OVN's {@code requested-tnl-key}. A
 * request takes precedence over allocated and written numbers: a row that has the number for
 * another reason gets a new one. If several rows request the same number, the current holder keeps
 * it; when it gives the number up, the next row gets it.
 */
public final class RequestedNumbers {
  private final PendingTransaction draft;
  private final NumberAllocation numbers;

  /** Rows outside of the draft, by pool and number. */
  private final Map<String, Map<Integer, Row>> others = new HashMap<>();

  private final Set<RowIdentity> met = new HashSet<>();

  private record Request(RowIdentity place, Column column, String pool, int number) {}

  RequestedNumbers(PendingTransaction draft, NumberAllocation numbers) {
    this.draft = draft;
    this.numbers = numbers;
  }

  /** Serves the requests of the rows in the draft, after their old numbers were released. */
  void settle() {
    for (var returned : returned()) {
      others(returned).values().stream()
          .filter(row -> !draft.touches(row.kind(), row.uuid()))
          .filter(row -> number(column(row, returned), row.value()) == returned.number())
          .sorted(ChangedPlans.OLDEST_FIRST)
          .forEach(row -> drawIn(row, returned.place()));
    }
    draft.places().forEach(this::refuseInvalid);
    var requests = requests(draft.places(), draft::row);
    requests.removeIf(this::wasUnserved);
    requests.stream().filter(this::isHeld).forEach(this::meet);
    requests.stream().filter(request -> !isHeld(request)).forEach(this::meet);
  }

  /** Returns whether the row already has the number that it requests. */
  boolean isMet(RowIdentity place) {
    return met.contains(place);
  }

  /** Returns whether a rollback restores a row that did not have the number that it requested. */
  private boolean wasUnserved(Request request) {
    return draft.restores(request.place())
        && !request
            .column()
            .value(draft.row(request.place()).orElseThrow().value())
            .equals(request.number());
  }

  private static List<Request> requests(
      List<RowIdentity> places, Function<RowIdentity, Optional<Row>> rows) {
    var requests = new ArrayList<Request>();
    for (var place : places) {
      for (var column : place.kind().requestable()) {
        var row = rows.apply(place);
        if (row.isPresent() && number(column, row.get().value()) > 0) {
          requests.add(request(place, column, row.get().value()));
        }
      }
    }
    return requests;
  }

  private static Request request(RowIdentity place, Column column, Message row) {
    var pool = NumberAllocation.pool(place.kind(), column.allocated().orElseThrow(), row);
    return new Request(place, column, pool, number(column, row));
  }

  /**
   * Returns requests that were served and no longer exist, so another row may get their numbers.
   */
  private List<Request> returned() {
    var former = requests(draft.places(), draft::old);
    if (former.isEmpty()) {
      return former;
    }
    return former.stream()
        .filter(this::isHeld)
        .filter(
            old ->
                draft
                    .row(old.place())
                    .map(row -> request(old.place(), old.column(), row.value()))
                    .filter(old::equals)
                    .isEmpty())
        .toList();
  }

  /** Returns whether the row had the requested number before the draft. */
  private boolean isHeld(Request request) {
    return draft
        .old(request.place())
        .map(Row::value)
        .filter(old -> request.column().value(old).equals(request.number()))
        .map(old -> request(request.place(), request.column(), old).pool())
        .filter(request.pool()::equals)
        .isPresent();
  }

  private void meet(Request request) {
    var pool = numbers.pool(request.pool());
    if (pool.isTaken(request.number())) {
      var holder =
          Optional.ofNullable(others(request).get(request.number()))
              .filter(row -> !draft.touches(row.kind(), row.uuid()))
              .filter(row -> number(column(row, request), row.value()) != request.number());
      if (holder.isEmpty()) {
        refuse(request);
        return;
      }
      drawIn(holder.get(), request.place());
    }
    pool.take(request.number());
    numbers.write(draft.row(request.place()).orElseThrow(), request.column(), request.number());
    met.add(request.place());
  }

  private void drawIn(Row row, RowIdentity cause) {
    var place = new RowIdentity(row.kind(), row.uuid());
    draft.touch(place, cause);
    numbers.release(place);
  }

  private void refuseInvalid(RowIdentity place) {
    for (var column : place.kind().requestable()) {
      draft
          .row(place)
          .filter(row -> number(column, row.value()) == 0)
          .filter(row -> !text(column, row.value()).equals(oldText(column, place)))
          .ifPresent(
              row ->
                  fault(column, row.value()).ifPresent(why -> draft.fault(row, path(column), why)));
    }
  }

  private Optional<String> oldText(Column column, RowIdentity place) {
    return draft.old(place).flatMap(old -> text(column, old.value()));
  }

  private void refuse(Request request) {
    var row = draft.row(request.place()).orElseThrow();
    boolean isNew =
        draft
            .old(request.place())
            .filter(old -> number(request.column(), old.value()) == request.number())
            .isEmpty();
    if (isNew) {
      var message = request.number() + " is taken by another row that requests it";
      draft.fault(row, path(request.column()), message);
    }
  }

  /** Returns the column of a row with numbers from the same pool. */
  private static Column column(Row row, Request request) {
    var pool = request.column().allocated().orElseThrow().getPool();
    return row.kind().requestable().stream()
        .filter(column -> column.allocated().orElseThrow().getPool().equals(pool))
        .findFirst()
        .orElseThrow();
  }

  private Map<Integer, Row> others(Request request) {
    return others.computeIfAbsent(
        request.pool(),
        pool -> {
          var byNumber = new LinkedHashMap<Integer, Row>();
          rows(request)
              .filter(row -> !draft.touches(row.kind(), row.uuid()))
              .forEach(row -> byNumber.put((Integer) column(row, request).value(row.value()), row));
          return byNumber;
        });
  }

  private Stream<Row> rows(Request request) {
    var allocation = request.column().allocated().orElseThrow();
    var kind = request.place().kind();
    if (!allocation.getScope().isEmpty()) {
      var scope = request.pool().substring(allocation.getPool().length() + 1);
      return draft.index(new IndexKey(kind, allocation.getScope(), scope)).stream()
          .flatMap(uuid -> draft.row(kind, uuid).stream());
    }
    return Schema.rows().kinds().stream()
        .filter(
            other ->
                other.requestable().stream()
                    .map(column -> column.allocated().orElseThrow())
                    .anyMatch(a -> a.getPool().equals(allocation.getPool())))
        .flatMap(other -> draft.rows(other).stream());
  }

  /** Returns the text with which a row requests the number of a column. */
  static Optional<String> text(Column column, Message row) {
    var requested = column.allocated().orElseThrow().getRequested();
    var options = options(row);
    return options.isEmpty()
        ? Optional.empty()
        : Optional.ofNullable(options.get(requested.substring(requested.indexOf(':') + 1)));
  }

  /**
   * Uses the generated getters for speed, because this is called several times for each written
   * row.
   */
  private static Map<String, String> options(Message row) {
    if (row instanceof LogicalSwitchPort port) {
      return port.getOptionsMap();
    }
    if (row instanceof LogicalRouterPort port) {
      return port.getOptionsMap();
    }
    if (row instanceof LogicalRouter router) {
      return router.getOptionsMap();
    }
    return row instanceof LogicalSwitch logicalSwitch
        ? logicalSwitch.getOtherConfigMap()
        : Map.of();
  }

  /** Returns the number that a row requests; 0 without a request or if it is invalid. */
  static int number(Column column, Message row) {
    return text(column, row)
        .map(String::strip)
        .filter(text -> text.matches("\\+?[0-9]{1,10}"))
        .map(Long::parseLong)
        .filter(number -> isOfPool(column.allocated().orElseThrow(), number))
        .map(Long::intValue)
        .orElse(0);
  }

  private static boolean isOfPool(Allocation allocation, long number) {
    return number >= allocation.getMin() && number <= Integer.toUnsignedLong(allocation.getMax());
  }

  /** Returns the reason why a row does not have the number that it requests, if so. */
  public static Optional<String> fault(Column column, Message row) {
    var text = text(column, row).filter(t -> !t.strip().equals("0"));
    if (text.isEmpty()) {
      return Optional.empty();
    }
    int number = number(column, row);
    if (number == 0) {
      var allocation = column.allocated().orElseThrow();
      return Optional.of(
          "\"%s\" is not a number from %d to %d"
              .formatted(text.get(), allocation.getMin(), allocation.getMax()));
    }
    return column.value(row).equals(number)
        ? Optional.empty()
        : Optional.of(number + " is taken by another row that requests it");
  }

  /** Returns the path of the option with the request: "options[requested-tnl-key]". */
  public static String path(Column column) {
    return column.allocated().orElseThrow().getRequested().replace(":", "[") + "]";
  }

  public static boolean isAsked(Row row) {
    return row.kind().requestable().stream()
        .anyMatch(column -> text(column, row.value()).isPresent());
  }
}
