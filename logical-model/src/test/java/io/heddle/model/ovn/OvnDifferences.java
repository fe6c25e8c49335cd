package io.heddle.model.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.GeneratedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The sections of docs/ovn.md that list the reasons from the comparisons with OVN. */
final class OvnDifferences {
  private static final Path PACKETS = Path.of("../flow-compiler/src/test/resources/packets");
  private static final Path GENERAL = Path.of("../it/src/test/resources/oracle/general-rules.txt");
  private static final Path RANDOM = Path.of("../it/src/test/resources/compare/differences.txt");
  private static final Path FAULTS =
      Path.of("../logical-model/src/test/resources/known-faults.txt");

  /** The places of each reason, in the order of their first appearance. */
  private final Map<OvnReason, Set<String>> places = new LinkedHashMap<>();

  OvnDifferences() throws IOException {
    read(GENERAL, "many");
    try (var files = Files.list(PACKETS)) {
      for (var file : files.sorted().toList()) {
        read(file, "`" + file.getFileName().toString().replace(".packets", "") + "`");
      }
    }
    if (Files.exists(RANDOM)) {
      read(RANDOM, "random networks");
    }
  }

  private void read(Path file, String place) throws IOException {
    for (var line : Files.readAllLines(file)) {
      OvnReason.parse(line)
          .map(reason -> new OvnReason(reason.kind(), reason.text(), /* toEnd= */ false))
          .ifPresent(
              reason -> places.computeIfAbsent(reason, key -> new LinkedHashSet<>()).add(place));
    }
  }

  void write(GeneratedPage page) throws IOException {
    page.heading("Deliberate differences");
    page.paragraph(
        """
        Tests send the same packets through Heddle and through OVN 25.03. In these cases the results differ on purpose. The
        second column names the files in `flow-compiler/src/test/resources/packets` that show the case.
        `heddlectl migrate check` names the rows of your network that a loss concerns, except for the cases
        marked with †, which no row shows.
        """);
    writeDeliberate(page);
    page.heading("Known faults");
    page.paragraph("These are not repaired yet, and no packet file can show them.");
    page.columns("fault", "in OVN");
    Files.readAllLines(FAULTS).stream()
        .filter(line -> !line.startsWith("#"))
        .forEach(line -> page.row(line.split(" \\| ", -1)));
    if (places.keySet().stream().anyMatch(reason -> reason.kind() == OvnReason.Kind.OPEN)) {
      page.subheading("Faults that tests show");
      page.paragraph("In these cases OVN is right, and Heddle is not repaired yet.");
      table(page, OvnReason.Kind.OPEN);
    }
  }

  private void writeDeliberate(GeneratedPage page) {
    var all = DeliberateDifference.all();
    var listed = all.stream().map(DeliberateDifference::text).collect(Collectors.toSet());
    var tested =
        places.keySet().stream()
            .filter(reason -> reason.kind() == OvnReason.Kind.DELIBERATE)
            .map(OvnReason::text)
            .collect(Collectors.toSet());
    assertEquals(Set.of(), without(tested, listed), "add these to ovn-differences.txt");
    assertEquals(Set.of(), without(listed, tested), "remove these from ovn-differences.txt");
    for (var effect : DeliberateDifference.Effect.values()) {
      page.subheading(effect.heading());
      if (all.stream().noneMatch(one -> one.effect() == effect)) {
        page.paragraph("The tests show no such difference.");
        continue;
      }
      page.paragraph(
          switch (effect) {
            case LOOSER -> "Heddle passes or answers packets that OVN drops.";
            case RESTRICTION -> "Something that works in OVN is missing or works less well.";
            case BETTER ->
                "A network that works in OVN loses nothing. But rules that OVN ignores may take effect.";
          });
      page.columns("difference", "packet files");
      for (var one : all.stream().filter(one -> one.effect() == effect).toList()) {
        var files =
            places.get(new OvnReason(OvnReason.Kind.DELIBERATE, one.text(), /* toEnd= */ false));
        page.row(
            one.text() + (one.rows().equals(DeliberateDifference.NOT_IN_ROWS) ? " †" : ""),
            String.join(", ", files));
      }
    }
  }

  private void table(GeneratedPage page, OvnReason.Kind kind) {
    page.columns("difference", "packet files");
    places.forEach(
        (reason, files) -> {
          if (reason.kind() == kind) {
            page.row(reason.text(), String.join(", ", files));
          }
        });
  }

  private static Set<String> without(Set<String> all, Set<String> some) {
    var rest = new TreeSet<>(all);
    rest.removeAll(some);
    return rest;
  }
}
