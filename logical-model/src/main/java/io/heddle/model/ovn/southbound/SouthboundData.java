package io.heddle.model.ovn.southbound;

import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.UuidSets;
import io.vavr.collection.TreeMap;
import io.vavr.collection.TreeSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Converts values of rows to OVSDB data. */
final class SouthboundData {
  private SouthboundData() {}

  /** Inverts bits of random UUIDs, but not those of the variant (RFC 9562, section 4.1). */
  private static final long SECOND = 0x0b6d_71c5_39e2_a48fL;

  /**
   * Returns the UUID of the second row that a row of Heddle has in this database, and the other way
   * round.
   */
  static UUID second(UUID row) {
    return new UUID(row.getMostSignificantBits(), row.getLeastSignificantBits() ^ SECOND);
  }

  static Optional<Datum> text(String text) {
    return Optional.of(Datum.of(Atom.of(text)));
  }

  static Optional<Datum> number(long number) {
    return Optional.of(Datum.of(Atom.of(number)));
  }

  static Optional<Datum> truth(boolean truth) {
    return Optional.of(Datum.of(Atom.of(truth)));
  }

  static Optional<Datum> row(UUID uuid) {
    return Optional.of(Datum.of(Atom.of(uuid)));
  }

  static Optional<Datum> rows(Collection<UUID> uuids) {
    return Optional.of(new Datum.Ids(UuidSets.of(uuids)));
  }

  static Optional<Datum> texts(Collection<String> texts) {
    return Optional.of(new Datum.Atoms(TreeSet.ofAll(texts.stream().map(Atom::of))));
  }

  static Optional<Datum> pairs(Map<String, String> pairs) {
    return Optional.of(
        new Datum.Pairs(
            TreeMap.ofAll(
                pairs.entrySet().stream(), e -> Atom.of(e.getKey()), e -> Atom.of(e.getValue()))));
  }

  /** Converts a map back. */
  static Map<String, String> pairs(Datum datum) {
    var pairs = new LinkedHashMap<String, String>();
    for (var key : datum.keys()) {
      pairs.put(text(key), text(datum.value(key).orElseThrow()));
    }
    return pairs;
  }

  static String text(Datum datum) {
    return datum.only().map(SouthboundData::text).orElse("");
  }

  private static String text(Atom atom) {
    return ((Atom.Text) atom).value();
  }
}
