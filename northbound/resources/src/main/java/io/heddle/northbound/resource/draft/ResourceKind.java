package io.heddle.northbound.resource.draft;

import com.google.protobuf.Message;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Claims;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates one kind of resource into rows and back. All refusals are {@link CommandFailure}s. */
public interface ResourceKind<R extends Message> {
  Phase phase();

  /** Identifies the resource among those of its kind. */
  String name(R wanted);

  Stream<R> all(R selection, Rows rows);

  /** Like {@link #all}, with the resources that have lost too many rows for a description. */
  default Stream<R> remains(R selection, Rows rows) {
    return all(selection, rows);
  }

  /** The resource that a request means. */
  Optional<R> find(R wanted, Rows rows);

  /** The rows that show whether the resource exists, and that name its owner. */
  List<? extends Stored<?>> mainRows(R wanted, Rows rows);

  /** The refusal if there is none. */
  CommandFailure absent(R wanted, Rows rows);

  /** The refusal of a creation if it exists. */
  CommandFailure taken(R wanted);

  /** Reports the addresses that the request asks for, or that drift has taken away. */
  default void claim(R wanted, Rows rows, Claims claims) {}

  /**
   * Computes the rows that the resource should have, and writes those that differ. So it creates,
   * updates and repairs.
   */
  void write(R wanted, Draft draft);

  /**
   * Returns the existing resources that a deletion means.
   *
   * @throws CommandFailure if the request places the resource elsewhere
   */
  default List<R> selected(R wanted, Rows rows) {
    find(wanted, rows).ifPresent(present -> checkPlace(wanted, present, rows));
    return mainRows(wanted, rows).isEmpty() ? List.of() : List.of(wanted);
  }

  /** Refuses a deletion that means another resource of the same name. */
  default void checkPlace(R wanted, R present, Rows rows) {}

  void delete(R wanted, Draft draft);
}
