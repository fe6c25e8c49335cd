package io.heddle.model.ovn.northbound;

import com.google.protobuf.MapEntry;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.RowChange.ColumnChange;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.CommonEnds;
import io.heddle.model.schema.Row;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Converts long sets and maps, such as the addresses of a set. Building their sorted tree takes far
 * longer than comparing two versions of the field. So the tree of the version that was read last is
 * kept, and that of another version follows from the difference. The result is always the same as
 * that of a new conversion. Thread-safe.
 */
final class LargeColumns {
  private static final int SHORTEST = 256;

  /** Of all kept trees together. An element takes about 80 bytes. */
  private static final int KEPT_ELEMENTS = 300_000;

  private record Place(UUID row, Column column) {}

  /**
   * @param sorted true only if the keys of the elements ascend, as they do after an OVSDB client
   *     has written them
   */
  @SuppressWarnings("ReferenceEquality") // Equality would compare all elements.
  private record Version(Row row, List<?> elements, Datum datum, boolean sorted) {
    boolean isOf(Row other) {
      return row.value() == other.value();
    }

    boolean has(Datum other) {
      return datum == other;
    }

    Version next(Row other, List<?> now) {
      var ends = CommonEnds.of(elements, now);
      var next = changed(datum, Difference.of(ends, elements, now));
      var around =
          now.subList(Math.max(0, ends.first() - 1), now.size() - Math.max(0, ends.last() - 1));
      return new Version(other, now, next, isSorted(sorted ? around : now));
    }
  }

  private record Difference(List<?> removed, List<?> added) {
    static Difference of(CommonEnds ends, List<?> old, List<?> now) {
      return new Difference(
          without(ends.between(old), ends.between(now)),
          without(ends.between(now), ends.between(old)));
    }

    private static List<?> without(List<?> all, List<?> some) {
      var others = new HashSet<Object>(some);
      return all.stream().filter(element -> !others.contains(element)).toList();
    }
  }

  /** The last version of each column; the one that was converted longest ago comes first. */
  private static final SequencedMap<Place, Version> LAST = new LinkedHashMap<>();

  /** The elements in {@link #LAST}. The lock of the class guards both. */
  private static int kept;

  private LargeColumns() {}

  /** Whether the other methods apply to this column of a row. */
  static boolean include(OvnColumn.Own own, Row row) {
    var column = own.column();
    return column.isRepeated()
        && column.references().isEmpty()
        && own.keyed().isEmpty()
        && column.size(row.value()) >= SHORTEST;
  }

  /**
   * @param converted converts the whole field
   */
  static Datum datum(Column column, Row row, Supplier<Datum> converted) {
    var place = new Place(row.uuid(), column);
    var last = last(place);
    if (last.isPresent() && last.get().isOf(row)) {
      return last.get().datum();
    }
    var elements = elements(column, row);
    // If a list repeats an element, its removal from one position may leave it in the set.
    var version =
        last.filter(earlier -> earlier.datum().size() == earlier.elements().size())
            .map(earlier -> earlier.next(row, elements))
            .orElseGet(() -> new Version(row, elements, converted.get(), isSorted(elements)));
    keep(place, version);
    return version.datum();
  }

  /**
   * Returns the elements of a set in ascending order after a change. Empty unless they follow from
   * the kept version, which spares a walk through the whole tree.
   */
  static Optional<List<Object>> sorted(Column column, UUID row, ColumnChange change) {
    return last(new Place(row, column))
        .filter(last -> !column.isMap() && last.sorted() && last.has(change.before()))
        .filter(_ -> change.added().size() + change.removed().size() < SHORTEST / 2)
        .map(
            last -> {
              var all = new ArrayList<Object>(last.elements());
              for (var key : change.removed()) {
                all.remove(position(all, key));
              }
              for (var key : change.added()) {
                all.add(-1 - position(all, key), OvnData.value(column.field(), key));
              }
              return all;
            });
  }

  private static int position(List<Object> sorted, Atom key) {
    return Collections.binarySearch(
        sorted, key, Comparator.comparing(one -> one instanceof Atom atom ? atom : key(one)));
  }

  private static boolean isSorted(List<?> elements) {
    return IntStream.range(1, elements.size())
        .allMatch(i -> key(elements.get(i - 1)).compareTo(key(elements.get(i))) < 0);
  }

  /** Returns keys that include all in which two versions of a row differ. */
  static List<Atom> differing(Column column, Row old, Row now) {
    var before = elements(column, old);
    var after = elements(column, now);
    var difference = Difference.of(CommonEnds.of(before, after), before, after);
    var keys = new ArrayList<Atom>();
    difference.removed().forEach(element -> keys.add(key(element)));
    difference.added().forEach(element -> keys.add(key(element)));
    return keys;
  }

  private static synchronized Optional<Version> last(Place place) {
    return Optional.ofNullable(LAST.get(place));
  }

  private static synchronized void keep(Place place, Version version) {
    var replaced = LAST.putLast(place, version);
    kept += version.elements().size() - (replaced == null ? 0 : replaced.elements().size());
    while (kept > KEPT_ELEMENTS) {
      kept -= LAST.pollFirstEntry().getValue().elements().size();
    }
  }

  private static Datum changed(Datum earlier, Difference difference) {
    var datum = earlier;
    for (var element : difference.removed()) {
      datum = datum.without(key(element));
    }
    for (var element : difference.added()) {
      datum =
          element instanceof Map.Entry<?, ?> entry
              ? datum.with(key(entry), OvnData.atom(entry.getValue()))
              : datum.with(key(element));
    }
    return datum;
  }

  private static Atom key(Object element) {
    return OvnData.atom(element instanceof Map.Entry<?, ?> entry ? entry.getKey() : element);
  }

  /** Protobuf would compare its own entries by reflection. */
  private static List<?> elements(Column column, Row row) {
    var elements = column.elements(row.value());
    return column.isMap()
        ? elements.stream()
            .map(element -> (MapEntry<?, ?>) element)
            .map(entry -> Map.entry(entry.getKey(), entry.getValue()))
            .toList()
        : elements;
  }
}
