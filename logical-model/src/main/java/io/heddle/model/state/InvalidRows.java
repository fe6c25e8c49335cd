package io.heddle.model.state;

import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.heddle.model.relation.UuidSets;
import io.heddle.model.replay.ReplayRules;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.FieldRules;
import io.heddle.model.schema.IndexKey;
import io.heddle.model.schema.InvalidValue;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import kotlinx.collections.immutable.ExtensionsKt;
import kotlinx.collections.immutable.PersistentMap;

/**
 * Rows of a snapshot with values that Heddle cannot use, or in a notation that only OVN accepts.
 * Each has a valid part, which is what Heddle uses instead, and the index entries that differ
 * between the two. Most snapshots have no such rows; valid rows add no cost.
 *
 * @param rows the original rows and, unless nothing usable is left, their valid parts
 * @param left index entries that only the original rows have
 * @param entered index entries that only the valid parts have
 */
public record InvalidRows(
    PersistentMap<Kind, PersistentMap<UUID, Part>> rows,
    PersistentMap<IndexKey, Set<UUID>> left,
    PersistentMap<IndexKey, Set<UUID>> entered) {
  public record Part(Row whole, Optional<Row> valid) {}

  static final InvalidRows NONE =
      new InvalidRows(
          ExtensionsKt.persistentHashMapOf(),
          ExtensionsKt.persistentHashMapOf(),
          ExtensionsKt.persistentHashMapOf());

  /**
   * Returns the valid part of a row: invalid elements are replaced by what Heddle reads from them,
   * and other invalid values are removed, unless they restrict traffic. Empty if the row would mean
   * something else without an invalid value.
   */
  public static Optional<Message> part(Message row, List<InvalidValue> faults, ReplayRules rules) {
    var valid = row.toBuilder();
    for (var fault : faults) {
      if (fault.kept()) {
        continue;
      }
      if (fault.column().isEmpty()) {
        valid.setUnknownFields(UnknownFieldSet.getDefaultInstance());
      } else if (!fault.column().get().isRepeated() && fault.reading().isPresent()) {
        valid.setField(fault.column().get().field(), fault.reading().get());
      } else if (!fault.column().get().isRepeated()) {
        if (fault.column().get().decisive()) {
          return Optional.empty();
        }
        valid.clearField(fault.column().get().field());
      }
    }
    faults.stream()
        .filter(fault -> !fault.kept())
        .flatMap(fault -> fault.column().stream())
        .filter(Column::isRepeated)
        .distinct()
        .forEach(column -> valid.setField(column.field(), elements(column, row, faults, rules)));
    return Optional.of(valid.build());
  }

  private static List<Object> elements(
      Column column, Message row, List<InvalidValue> faults, ReplayRules rules) {
    var all = column.elements(row);
    var readings =
        faults.stream()
            .filter(fault -> !fault.kept() && fault.column().equals(Optional.of(column)))
            .collect(Collectors.toMap(InvalidValue::element, InvalidValue::reading));
    var kept = new ArrayList<>();
    // A fault of the field as a whole is that it has too many elements.
    int count = readings.containsKey(-1) ? column.maxElements(rules) : all.size();
    for (int i = 0; i < count; i++) {
      var reading = readings.get(i);
      if (reading == null) {
        kept.add(all.get(i));
      } else {
        reading.ifPresent(kept::add);
      }
    }
    return kept;
  }

  public static InvalidRows of(Iterable<Row> rows, ReplayRules rules) {
    var invalid = NONE;
    for (var row : rows) {
      invalid = invalid.with(row, FieldRules.faults(row.kind(), row.value(), rules), rules);
    }
    return invalid;
  }

  public boolean isEmpty() {
    return rows.isEmpty();
  }

  public Optional<Part> part(Kind kind, UUID uuid) {
    return rows.isEmpty() ? Optional.empty() : Optional.ofNullable(parts(kind).get(uuid));
  }

  /** Replaces the entry of a row by one with these faults. */
  InvalidRows with(Row row, List<InvalidValue> faults, ReplayRules rules) {
    var others = without(row.kind(), row.uuid());
    if (faults.isEmpty()) {
      return others;
    }
    var valid =
        part(row.value(), faults, rules)
            .map(value -> new Row(row.uuid(), value, row.created(), row.version()));
    var kind = row.kind();
    var part = new Part(row, valid);
    var ofKind = others.parts(kind).putting(row.uuid(), part);
    return others.move(part, true).withRows(others.rows.putting(kind, ofKind));
  }

  InvalidRows without(Kind kind, UUID uuid) {
    var part = part(kind, uuid);
    if (part.isEmpty()) {
      return this;
    }
    var rest = parts(kind).removing(uuid);
    return move(part.get(), false)
        .withRows(rest.isEmpty() ? rows.removing(kind) : rows.putting(kind, rest));
  }

  private PersistentMap<UUID, Part> parts(Kind kind) {
    return rows.getOrDefault(kind, ExtensionsKt.persistentHashMapOf());
  }

  private InvalidRows withRows(PersistentMap<Kind, PersistentMap<UUID, Part>> now) {
    return new InvalidRows(now, left, entered);
  }

  private InvalidRows move(Part part, boolean here) {
    var kind = part.whole().kind();
    var uuid = part.whole().uuid();
    var leaving = left;
    var entering = entered;
    for (var index : kind.indexes()) {
      var whole = kind.indexKeys(index, part.whole().value());
      var valid = part.valid().map(row -> kind.indexKeys(index, row.value())).orElse(Set.of());
      for (var key : whole) {
        leaving = valid.contains(key) ? leaving : moved(leaving, key, uuid, here);
      }
      for (var key : valid) {
        entering = whole.contains(key) ? entering : moved(entering, key, uuid, here);
      }
    }
    return new InvalidRows(rows, leaving, entering);
  }

  private static PersistentMap<IndexKey, Set<UUID>> moved(
      PersistentMap<IndexKey, Set<UUID>> sets, IndexKey key, UUID uuid, boolean here) {
    var set = sets.getOrDefault(key, Set.of());
    var now = here ? UuidSets.with(set, uuid) : UuidSets.without(set, uuid);
    return now.isEmpty() ? sets.removing(key) : sets.putting(key, UuidSets.built(now));
  }

  /**
   * Returns the valid rows of a kind.
   *
   * @param all the original rows
   */
  Map<UUID, Row> rows(Kind kind, PersistentMap<UUID, Row> all) {
    var valid = all.builder();
    parts(kind)
        .forEach(
            (uuid, part) ->
                part.valid()
                    .ifPresentOrElse(row -> valid.put(uuid, row), () -> valid.remove(uuid)));
    return valid.build();
  }

  /**
   * Returns the rows with an index key in the view of valid parts.
   *
   * @param all the original rows with that key
   */
  Set<UUID> index(IndexKey key, Set<UUID> all) {
    var valid = all;
    for (var uuid : left.getOrDefault(key, Set.of())) {
      valid = UuidSets.without(valid, uuid);
    }
    for (var uuid : entered.getOrDefault(key, Set.of())) {
      valid = UuidSets.with(valid, uuid);
    }
    return UuidSets.built(valid);
  }
}
