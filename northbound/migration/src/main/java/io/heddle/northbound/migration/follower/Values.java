package io.heddle.northbound.migration.follower;

import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Clause;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.UuidSets;
import java.util.Collection;
import java.util.Map;
import java.util.UUID;

/** Values of columns, and conditions on them. */
final class Values {
  private Values() {}

  static Datum text(String text) {
    return Datum.of(Atom.of(text));
  }

  /** Returns an optional string, which is not set if the text is empty. */
  static Datum optional(String text) {
    return text.isEmpty() ? Datum.Atoms.EMPTY : text(text);
  }

  static Datum number(long number) {
    return Datum.of(Atom.of(number));
  }

  static Datum truth(boolean truth) {
    return Datum.of(Atom.of(truth));
  }

  static Datum row(UUID uuid) {
    return Datum.of(Atom.of(uuid));
  }

  static Datum rows(Collection<UUID> uuids) {
    return new Datum.Ids(UuidSets.of(uuids));
  }

  static Datum pairs(Map<String, String> entries) {
    Datum pairs = Datum.Pairs.EMPTY;
    for (var entry : entries.entrySet()) {
      pairs = pairs.with(Atom.of(entry.getKey()), Atom.of(entry.getValue()));
    }
    return pairs;
  }

  static Clause equal(String column, Datum value) {
    return new Clause.Comparison(column, Clause.Function.EQUAL, value);
  }
}
