package io.heddle.model.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.GeneratedPage;
import io.heddle.model.ovn.northbound.OvnColumn;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.ovn.northbound.OvnTable;
import io.heddle.model.relation.Atom;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Schema;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * docs/ovn.md lists the support for all tables and columns of OVN, as annotated in rows.proto, with
 * the links and caveats of {@link OvnNotes} and the lists of {@link OvnDifferences}.
 */
class OvnPageTest {
  private final GeneratedPage page =
      new GeneratedPage("Heddle compared with OVN", "logical-model, OvnPageTest");
  private final OvnNotes notes = new OvnNotes();

  @Test
  void pageIsUpToDate() throws IOException {
    var tables =
        Schema.rows().kinds().stream()
            .map(OvnSchema::of)
            .flatMap(Optional::stream)
            .sorted(Comparator.comparing(OvnTable::name))
            .toList();
    var used = tables.stream().filter(table -> !idle(table)).toList();
    page.paragraph(
        """
        Heddle stores all %d tables of `%s` %s (OVN 26.03). This page lists the state of each column and option.
        `heddlectl problems` lists the rows that contain something without effect, except for options that need none or
        are switched off. `external_ids` belong to the clients: any key is stored. See also the [limits](limits.md), and
        how the [database](ovsdb.md) differs. Where packets fare differently, that is listed under
        [deliberate differences](#deliberate-differences) or [known faults](#known-faults). Before a move, read
        Heddle's [restrictions](#more-limited-than-ovn).
        """
            .formatted(tables.size(), OvnSchema.NAME, OvnSchema.VERSION));
    page.columns("state", "meaning");
    page.row("supported", "has its effect, without a known caveat");
    page.row("with caveats", "has its effect, but is restricted or differs from OVN as linked");
    page.row("partly", "only the listed keys or values have their effect without a caveat");
    page.row("not yet", "is stored without effect");
    page.row("no", "is stored without effect, because Heddle works in another way");
    page.heading("Tables with an effect");
    page.paragraph(
        used.stream()
            .map(t -> "[%s](#%s)".formatted(t.name(), t.name().toLowerCase(Locale.ROOT)))
            .collect(Collectors.joining(", ")));
    page.heading("Tables without effect");
    page.columns("table", "reason", "columns");
    for (var table : tables) {
      if (idle(table)) {
        page.row("`" + table.name() + "`", reason(table), names(table.columns().keySet()));
      }
    }
    used.forEach(this::columns);
    new OvnDifferences().write(page);
    assertEquals(Set.of(), notes.unused(), "notes about nothing that OVN has");
    page.check("ovn.md");
  }

  @Test
  void everySectionWithRestrictionsIsLinked() {
    assertEquals(Set.of(), notes.unlinkedRestrictions());
  }

  private static boolean idle(OvnTable table) {
    return table.kind().options().getWithoutEffect();
  }

  private static String reason(OvnTable table) {
    return sentence(table.kind().options().getNotYet());
  }

  /** Columns without effect share a row if they have the same reason. */
  private void columns(OvnTable table) {
    var supported = new ArrayList<String>();
    var partly = new LinkedHashMap<String, OvnColumn.Own>();
    var caveats = new LinkedHashMap<String, List<String>>();
    var missing = new LinkedHashMap<String, List<String>>();
    table
        .columns()
        .forEach(
            (name, column) -> {
              var why = reason(column);
              if (why.isPresent()) {
                missing.computeIfAbsent(why.get(), w -> new ArrayList<>()).add(name);
              } else if (column instanceof OvnColumn.Own own
                  && (lacks(own.column())
                      || hasNotesOnKeys(table.name() + " " + name, own.column()))) {
                partly.put(name, own);
              } else {
                supported.add(name);
              }
            });
    page.heading(table.name());
    page.paragraph(notes.pages(table.name()));
    page.columns("column", "state", "details");
    var plain = withoutCaveats(table.name() + " ", supported, caveats);
    if (!plain.isEmpty()) {
      page.row(names(plain), "supported", "");
    }
    caveats.forEach((caveat, names) -> page.row(names(names), "with caveats", caveat));
    partly.forEach((name, own) -> parts(table.name(), name, own));
    missing.forEach(
        (why, names) -> {
          var details = notes.caveat(table.name() + " " + names.get(0)).orElse(why);
          page.row(names(names), state(why), details);
        });
  }

  /** Returns the names that have no caveat, and adds the others to the map, by caveat. */
  private List<String> withoutCaveats(
      String prefix, List<String> names, Map<String, List<String>> caveats) {
    var plain = new ArrayList<String>();
    for (var name : names) {
      notes
          .caveat(prefix + name)
          .map(caveat -> caveats.computeIfAbsent(caveat, c -> new ArrayList<>()))
          .orElse(plain)
          .add(name);
    }
    return plain;
  }

  /** The reason why a column has no effect, if it has none. */
  private static Optional<String> reason(OvnColumn column) {
    if (column instanceof OvnColumn.Children children) {
      return OvnSchema.of(children.kind()).filter(OvnPageTest::idle).map(OvnPageTest::reason);
    }
    var options = ((OvnColumn.Own) column).column().options();
    return options.getWithoutEffect() || !options.getNotYet().isEmpty()
        ? Optional.of(sentence(options.getNotYet()))
        : Optional.empty();
  }

  private static boolean lacks(Column column) {
    return column.options().getMissingCount() > 0;
  }

  private boolean hasNotesOnKeys(String name, Column column) {
    return column.options().getKeysList().stream()
        .anyMatch(key -> notes.caveat(name + ":" + key).isPresent());
  }

  /** The values or keys of a column that are supported, and the others by reason. */
  private void parts(String table, String name, OvnColumn.Own own) {
    var column = own.column();
    var supported =
        Stream.of(
                column.options().getKeysList().stream(),
                own.keyed().keySet().stream().map(key -> ((Atom.Text) key).value()).sorted(),
                column.oneOf().stream().filter(value -> column.missing(value).isEmpty()))
            .flatMap(values -> values)
            .toList();
    var prefix = table + " " + name + ":";
    var caveats = new LinkedHashMap<String, List<String>>();
    var plain = withoutCaveats(prefix, supported, caveats);
    if (!plain.isEmpty() && lacks(column)) {
      page.row("`" + name + "`", "partly", "supported: " + names(plain));
    } else if (!plain.isEmpty()) {
      page.row("`" + name + "`: " + names(plain), "supported", "");
    }
    caveats.forEach(
        (caveat, keys) -> page.row("`" + name + "`: " + names(keys), "with caveats", caveat));
    for (var missing : column.options().getMissingList()) {
      var why = "Heddle " + missing.getReason();
      var details = notes.caveat(prefix + missing.getValue(0)).orElse(why);
      page.row("`" + name + "`: " + names(missing.getValueList()), state(why), details);
    }
  }

  /** "no" for things that Heddle deliberately does differently from OVN. */
  private static String state(String why) {
    return why.matches(".* yet\\b.*") ? "not yet" : "no";
  }

  /** The text of a problem without the words that repeat the state. */
  private static String sentence(String notYet) {
    var text = notYet.isEmpty() ? "no effect yet" : notYet.replaceFirst("^[a-z ]+: ", "");
    return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
  }

  private static String names(Collection<String> names) {
    return names.stream()
        .map(name -> name.isEmpty() ? "empty" : "`" + name + "`")
        .collect(Collectors.joining(", "));
  }
}
