package io.heddle.it.oracle;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The results of OVN that deliberate differences excuse. The file has a section for each packet
 * file, with the lines of {@link Reasons#excused}. Where OVN chooses by chance, such as between two
 * routers, it has a section for each result.
 */
final class RecordedResults {
  static final Path FILE = Path.of("src/test/resources/oracle/results.txt");

  private static final String SECTION = "== ";
  private static final String HEAD =
      "# What OVN 25.03 did at each deliberate difference. OraclePacketsIT writes it with -Doracle.record=true.";

  private final Path path;
  private final ListMultimap<String, List<String>> sections =
      MultimapBuilder.treeKeys().arrayListValues().build();

  RecordedResults(Path path) throws IOException {
    this.path = path;
    var section = new ArrayList<String>();
    for (var line : Files.readAllLines(path)) {
      if (line.startsWith(SECTION)) {
        section = new ArrayList<>();
        sections.put(line.substring(SECTION.length()), section);
      } else if (!line.isEmpty()) {
        section.add(line);
      }
    }
  }

  /** The names of the packet files that have results. */
  Set<String> files() {
    return Set.copyOf(sections.keySet());
  }

  /** Describes the first line in which the results of a packet file differ from the record. */
  Optional<String> fault(String file, List<String> results) {
    var recorded = sections.get(file).stream().findFirst().orElse(List.of());
    if (recorded.equals(results) || sections.containsEntry(file, results)) {
      return Optional.empty();
    }
    int line = 0;
    var packet = "";
    for (; line(recorded, line).equals(line(results, line)); line++) {
      packet = results.get(line).startsWith(" ") ? packet : "\nafter:    " + results.get(line);
    }
    return Optional.of(
        "%s: a reason excuses another result; if it explains this one, run with -Doracle.record=true%s\nrecorded: %s\nnow:      %s"
            .formatted(file, packet, line(recorded, line), line(results, line)));
  }

  /** Replaces the results of a packet file unless it has these, and writes the record. */
  void replace(String file, List<String> results) throws IOException {
    if (!sections.containsEntry(file, results)) {
      sections.replaceValues(file, List.of(results));
    }
    sections.values().removeIf(List::isEmpty);
    var lines = new ArrayList<>(List.of(HEAD));
    sections.forEach(
        (name, section) -> {
          lines.addAll(List.of("", SECTION + name));
          lines.addAll(section);
        });
    Files.write(path, lines);
  }

  private static String line(List<String> lines, int index) {
    return index < lines.size() ? lines.get(index) : "(nothing more)";
  }
}
