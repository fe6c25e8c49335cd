package io.heddle.kubernetes.store;

import com.google.protobuf.Message;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Schema;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** All rows that Kubernetes' objects need, and which of them may differ from the store. */
public final class DesiredRows {
  private final Map<String, Part> parts = new HashMap<>();
  private final Map<UUID, Part> owners = new HashMap<>();
  private final Map<String, Part> faulty = new HashMap<>();
  private final Map<String, List<Patch>> patches = new HashMap<>();
  private Map<UUID, Kind> unchecked = new LinkedHashMap<>();
  private long replaced;

  /** Replaces the rows and faults of the part's owner. */
  public void replace(Part part) {
    replaced++;
    patches.compute(part.owner(), (owner, old) -> part.patches().isEmpty() ? null : part.patches());
    boolean empty = part.rows().isEmpty() && part.faults().isEmpty();
    var old = empty ? parts.remove(part.owner()) : parts.put(part.owner(), part);
    var before = old == null ? Map.<UUID, Message>of() : old.rows();
    before.forEach(
        (uuid, row) -> {
          if (!part.rows().containsKey(uuid)) {
            owners.remove(uuid);
            check(uuid, Schema.rows().kind(row));
          }
        });
    part.rows()
        .forEach(
            (uuid, row) -> {
              owners.put(uuid, part);
              if (!row.equals(before.get(uuid))) {
                check(uuid, Schema.rows().kind(row));
              }
            });
    if (part.faults().isEmpty()) {
      faulty.remove(part.owner());
    } else {
      faulty.put(part.owner(), part);
    }
  }

  /** Removes the rows and faults of an owner. */
  public void remove(String owner) {
    replace(Part.of(owner));
  }

  public Stream<Patch> patches() {
    return patches.values().stream().flatMap(List::stream);
  }

  /** Returns how many parts were computed so far, a measure of work. */
  public long replaced() {
    return replaced;
  }

  Optional<Part> owner(UUID uuid) {
    return Optional.ofNullable(owners.get(uuid));
  }

  Optional<Message> row(UUID uuid) {
    return owner(uuid).map(part -> part.rows().get(uuid));
  }

  Collection<Part> faulty() {
    return faulty.values();
  }

  /** Has the row compared with the store. */
  void check(UUID uuid, Kind kind) {
    unchecked.put(uuid, kind);
  }

  /** Returns the rows to compare, and forgets them. */
  Map<UUID, Kind> takeUnchecked() {
    var taken = unchecked;
    unchecked = new LinkedHashMap<>();
    return taken;
  }
}
