package io.heddle.kubernetes.store;

import com.google.protobuf.Message;
import io.heddle.model.schema.Kind;
import io.heddle.model.state.Change;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** All rows that Kubernetes' objects need, and which of them may differ from the store. */
public final class DesiredRows {
  /** A {@link Part} without the content of its rows. */
  record Owner(String name, Optional<Part.Subject> subject, List<UUID> rows) {
    Fault fault(String why) {
      return new Fault(name, subject, why);
    }
  }

  private final Map<String, Owner> owners = new HashMap<>();
  private final Map<UUID, DesiredRow> rows = new HashMap<>();
  private final Map<String, List<Fault>> faults = new HashMap<>();
  private final Map<String, List<Patch>> patches = new HashMap<>();
  private Map<UUID, Kind> unchecked = new LinkedHashMap<>();
  private long replaced;

  /** Replaces the rows and faults of the part's owner. */
  public void replace(Part part) {
    replaced++;
    patches.compute(part.owner(), (owner, old) -> part.patches().isEmpty() ? null : part.patches());
    var owner = new Owner(part.owner(), part.subject(), List.copyOf(part.rows().keySet()));
    // Removed first, so that the map does not keep the former name as its key.
    var old = owners.remove(owner.name());
    if (!owner.rows().isEmpty()) {
      owners.put(owner.name(), owner);
    }
    for (var uuid : old == null ? List.<UUID>of() : old.rows()) {
      // Another owner may have taken the row over.
      var row = rows.get(uuid);
      if (!part.rows().containsKey(uuid) && row != null && row.owner().name().equals(old.name())) {
        check(uuid, rows.remove(uuid).kind());
      }
    }
    part.rows().forEach((uuid, value) -> put(owner, uuid, value));
    if (part.faults().isEmpty()) {
      faults.remove(owner.name());
    } else {
      faults.put(owner.name(), part.faults().stream().map(owner::fault).toList());
    }
  }

  private void put(Owner owner, UUID uuid, Message value) {
    var old = rows.remove(uuid);
    if (old != null && old.value().equals(value)) {
      rows.put(uuid, new DesiredRow(owner, old));
    } else {
      var row = new DesiredRow(owner, value);
      rows.put(uuid, row);
      check(uuid, row.kind());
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

  public boolean contains(UUID uuid) {
    return rows.containsKey(uuid);
  }

  Optional<DesiredRow> find(UUID uuid) {
    return Optional.ofNullable(rows.get(uuid));
  }

  Optional<Owner> owner(UUID uuid) {
    return find(uuid).map(DesiredRow::owner);
  }

  Optional<Message> row(UUID uuid) {
    return find(uuid).map(DesiredRow::value);
  }

  Stream<Fault> faults() {
    return faults.values().stream().flatMap(List::stream);
  }

  /** Has the row compared with the store. */
  void check(UUID uuid, Kind kind) {
    unchecked.put(uuid, kind);
  }

  /** The same for a changed row, unless Kubernetes has no rows of its kind. */
  void check(Change change) {
    if (OwnedRows.KINDS.contains(change.kind())) {
      check(change.uuid(), change.kind());
    }
  }

  /** Returns the rows to compare, and forgets them. */
  Map<UUID, Kind> takeUnchecked() {
    var taken = unchecked;
    unchecked = new LinkedHashMap<>();
    return taken;
  }
}
