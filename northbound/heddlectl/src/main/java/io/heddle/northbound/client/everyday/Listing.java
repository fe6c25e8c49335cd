package io.heddle.northbound.client.everyday;

import com.google.common.collect.ObjectArrays;
import com.google.gson.JsonObject;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.view.TextTable;
import io.heddle.v1.Resource;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** A command that prints a table. */
@Command(addMethodSubcommands = false, abbreviateSynopsis = true)
abstract class Listing extends Subcommand {
  private final String[] headings;

  @Option(names = "--json", description = "print each line as a JSON object")
  private boolean json;

  /** The owner follows these headings. */
  Listing(String... headings) {
    this.headings = ObjectArrays.concat(headings, "OWNER");
  }

  abstract Resource.Builder selection();

  /** Returns one cell for each heading. */
  abstract List<String> cells(Resource resource);

  @Override
  public final Integer call() {
    try (var client = connect()) {
      var lines =
          client.resources().list(selection()).stream()
              .map(one -> Stream.concat(cells(one).stream(), Stream.of(one.getOwner())).toList())
              .sorted(Comparator.comparing(cells -> cells.get(0)))
              .toList();
      if (json) {
        lines.forEach(cells -> out().println(object(cells)));
      } else if (!lines.isEmpty()) {
        var table = new TextTable(headings);
        lines.forEach(cells -> table.add(cells.toArray(String[]::new)));
        out().print(table.text());
      }
    }
    return 0;
  }

  static String words(Collection<String> values) {
    return String.join(" ", values);
  }

  private JsonObject object(List<String> cells) {
    var object = new JsonObject();
    for (int i = 0; i < headings.length; i++) {
      object.addProperty(headings[i].toLowerCase(Locale.ROOT), cells.get(i));
    }
    return object;
  }
}
