package io.heddle.northbound.client.text;

import com.google.protobuf.Message;
import io.heddle.client.HeddleClient;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.model.schema.Schema;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Rows as listed by the server, which views read like a snapshot. */
public final class ListedRows implements RowSource {
  private record Index(Class<? extends Message> type, String field) {}

  private final Map<UUID, Row> rows = new HashMap<>();
  private final Map<Index, Map<Object, Set<UUID>>> indexes = new HashMap<>();

  private ListedRows() {}

  /** Reads all rows of these kinds. */
  public static ListedRows of(HeddleClient client, List<Class<? extends Message>> kinds) {
    var listed = new ListedRows();
    kinds.forEach(kind -> list(client, kind).forEach(row -> listed.rows.put(row.uuid(), row)));
    return listed;
  }

  /** Reads all rows of a kind, in the server's order. */
  public static List<Row> list(HeddleClient client, Class<? extends Message> kind) {
    return client.northbound().list(kind.getSimpleName(), List.of()).stream()
        .map(RowText::row)
        .toList();
  }

  @Override
  public Optional<Row> row(Class<? extends Message> type, UUID uuid) {
    return Optional.ofNullable(rows.get(uuid)).filter(row -> type.isInstance(row.value()));
  }

  /** Supports indexes of one column with texts. */
  @Override
  public Set<UUID> index(Class<? extends Message> type, String index, String value) {
    return indexes
        .computeIfAbsent(new Index(type, index), this::build)
        .getOrDefault(value, Set.of());
  }

  private Map<Object, Set<UUID>> build(Index index) {
    var field = Schema.rows().kind(index.type()).descriptor().findFieldByName(index.field());
    var built = new HashMap<Object, Set<UUID>>();
    for (var row : rows.values()) {
      if (index.type().isInstance(row.value())) {
        var value = row.value().getField(field);
        for (var one : value instanceof List<?> several ? several : List.of(value)) {
          built.computeIfAbsent(one, any -> new HashSet<>()).add(row.uuid());
        }
      }
    }
    return built;
  }
}
