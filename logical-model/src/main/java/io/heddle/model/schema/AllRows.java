package io.heddle.model.schema;

import com.google.protobuf.Message;
import io.heddle.model.replay.ReplayRules;
import io.heddle.v1.ClusterVersion;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** Rows that can also be listed by kind, such as those of a snapshot. */
public interface AllRows extends RowSource {
  /** Returns all rows of a kind as an unmodifiable map without a defined order. */
  Map<UUID, Row> rows(Kind kind);

  default Map<UUID, Row> rows(Class<? extends Message> type) {
    return rows(Schema.rows().kind(type));
  }

  Optional<Row> row(Kind kind, UUID uuid);

  /** See {@link FormatVersion#of(AllRows)}. */
  default int formatVersion() {
    var rows = rows(ClusterVersion.class).values().iterator();
    return rows.hasNext()
        ? rows.next().as(ClusterVersion.class).getVersion()
        : ReplayRules.FIRST_VERSION;
  }

  /** Returns the rules of the next log entry. */
  default ReplayRules rules() {
    return FormatVersion.rules(formatVersion());
  }

  /** Returns the rows with that name: at most one if names of the kind are unique. */
  default Set<UUID> named(Kind kind, String name) {
    return kind.nameColumn().map(c -> index(kind.type(), c.name(), name)).orElse(Set.of());
  }

  /** Returns the values of all rows of a kind, without a defined order. */
  default <T extends Message> Stream<T> values(Class<T> type) {
    return rows(type).values().stream().map(row -> row.as(type));
  }

  /**
   * Applies a function. Queries share its result, and run again only when the result changes.
   *
   * @param function a pure method reference without a receiver, so that all calls pass the same
   *     object
   */
  default <K, V> V shared(BiFunction<K, AllRows, V> function, K key) {
    return function.apply(key, this);
  }

  /** The same for a function of the rows alone. */
  default <V> V shared(Function<AllRows, V> function) {
    return shared(Function::apply, function);
  }
}
