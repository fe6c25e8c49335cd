package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.northbound.command.CommandFailure;
import java.util.Optional;
import java.util.stream.Stream;

/** Translates one kind of resource into rows and back. All refusals are {@link CommandFailure}s. */
interface ResourceKind<R extends Message> {
  Stream<R> all(R selection, Rows rows);

  /** The resource that a request means. */
  Optional<R> find(R wanted, Rows rows);

  /** The refusal if there is none. */
  CommandFailure absent(R wanted, Rows rows);

  void create(R wanted, Rows rows, Draft draft);

  /** Writes nothing if the resource is as wanted. */
  void update(R wanted, R present, Rows rows, Draft draft);

  void delete(R wanted, Rows rows, Draft draft);

  /** Whether {@link #delete} finds anything. */
  default boolean hasRows(R wanted, Rows rows) {
    return find(wanted, rows).isPresent();
  }
}
