package io.heddle.engine;

import com.google.protobuf.Message;
import io.heddle.model.schema.AllRows;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The only data that a query may read. Each read is recorded, also if it found nothing, and the
 * query runs again when the result of a read has changed.
 */
public interface Reads extends AllRows {
  @Override
  Optional<Row> row(Kind kind, UUID uuid);

  Set<UUID> index(IndexKey key);

  /** The UUIDs of all rows of a kind. */
  Set<UUID> all(Kind kind);

  <V> V ask(Query<V> query);

  /** The values that a relation has for a key. */
  <K, V> Set<V> related(Relation<K, V> relation, K key);

  /**
   * The first value that an ordered relation has for a key. Once it has several, changes of later
   * values do not run the query again, so the cost does not depend on their number.
   */
  <K, V> Optional<V> first(Relation<K, V> relation, K key);

  /**
   * The values that a relation has for a key, each with the number of subjects that contribute it.
   */
  <K, V> Map<V, Integer> counts(Relation<K, V> relation, K key);

  /** The least member of the node's part; the node itself if it has no links. */
  <N extends Comparable<N>> N part(Partition<N> partition, N node);

  /** All members of the node's part. An answer must not keep this set, which changes. */
  <N extends Comparable<N>> Set<N> members(Partition<N> partition, N node);

  @Override
  default Optional<Row> row(Class<? extends Message> type, UUID uuid) {
    return row(Schema.rows().kind(type), uuid);
  }

  /**
   * The row that a reference names. It always exists, because the store refuses dangling
   * references.
   */
  default <T extends Message> T require(Class<T> type, String uuid) {
    return get(type, UUID.fromString(uuid)).orElseThrow();
  }

  @Override
  default Set<UUID> index(Class<? extends Message> type, String index, String value) {
    return index(new IndexKey(Schema.rows().kind(type), index, value));
  }

  default Set<UUID> all(Class<? extends Message> type) {
    return all(Schema.rows().kind(type));
  }

  @Override
  default Map<UUID, Row> rows(Kind kind) {
    var rows = new LinkedHashMap<UUID, Row>();
    all(kind).forEach(uuid -> rows.put(uuid, row(kind, uuid).orElseThrow()));
    return rows;
  }

  @Override
  default <T extends Message> Stream<T> values(Class<T> type) {
    return all(type).stream().flatMap(uuid -> get(type, uuid).stream());
  }
}
